// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletapi

import (
	"context"
	"net/http"
	"net/url"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

type streamOptions struct {
	stdin, stdout, stderr, tty bool
}

// parseStreamOptions parses an exec or attach query. It accepts the parameter names of both the kubelet and PodExecOptions.
func parseStreamOptions(query url.Values) (streamOptions, error) {
	o := streamOptions{
		stdin:  isSet(query, "input", "stdin"),
		stdout: isSet(query, "output", "stdout"),
		stderr: isSet(query, "error", "stderr"),
		tty:    isSet(query, "tty"),
	}
	if o.tty {
		// A TTY merges stderr into stdout, but clients still request both.
		o.stderr = false
	}
	if !o.stdin && !o.stdout && !o.stderr {
		return o, statusErrorf(http.StatusBadRequest, "you must specify at least 1 of stdin, stdout, stderr")
	}
	return o, nil
}

func isSet(query url.Values, names ...string) bool {
	for _, name := range names {
		if value := query.Get(name); value == "1" || value == "true" {
			return true
		}
	}
	return false
}

// serveExec runs a command in a container and proxies its streams to the client.
func (s *Server) serveExec(w http.ResponseWriter, r *http.Request) {
	serveStream(s, w, r, "requesting exec from the runtime", s.execRequest, s.o.Runtime.Exec)
}

func (s *Server) execRequest(r *http.Request) (*runtimeapi.ExecRequest, error) {
	query := r.URL.Query()
	opts, err := parseStreamOptions(query)
	if err != nil {
		return nil, err
	}
	command := query["command"]
	if len(command) == 0 {
		return nil, statusErrorf(http.StatusBadRequest, "you must specify at least one command")
	}
	pod, container, err := s.streamContainer(r)
	if err != nil {
		return nil, err
	}
	id, err := s.runningContainer(pod, container.Name)
	if err != nil {
		return nil, err
	}
	if id == "" {
		return nil, statusErrorf(http.StatusNotFound, "container not found (%q)", container.Name)
	}
	return &runtimeapi.ExecRequest{
		ContainerId: id, Cmd: command, Tty: opts.tty, Stdin: opts.stdin, Stdout: opts.stdout, Stderr: opts.stderr,
	}, nil
}

// serveAttach proxies the streams of a container's main process to the client.
func (s *Server) serveAttach(w http.ResponseWriter, r *http.Request) {
	serveStream(s, w, r, "requesting attach from the runtime", s.attachRequest, s.o.Runtime.Attach)
}

func (s *Server) attachRequest(r *http.Request) (*runtimeapi.AttachRequest, error) {
	opts, err := parseStreamOptions(r.URL.Query())
	if err != nil {
		return nil, err
	}
	pod, container, err := s.streamContainer(r)
	if err != nil {
		return nil, err
	}
	id, err := s.runningContainer(pod, container.Name)
	if err != nil {
		return nil, err
	}
	if id == "" {
		return nil, statusErrorf(http.StatusBadRequest, "container %q in pod %q is not running, so there is nothing to attach to",
			container.Name, pod.Name)
	}
	// The container spec determines whether there is a TTY, so the client's tty parameter does not apply.
	return &runtimeapi.AttachRequest{
		ContainerId: id, Tty: container.TTY,
		Stdin: opts.stdin, Stdout: opts.stdout, Stderr: opts.stderr && !container.TTY,
	}, nil
}

// serveStream rejects non-upgrade requests, converts r to a CRI request with build, gets the streaming server's URL from call,
// and proxies the connection to that URL. what describes the call in errors.
func serveStream[R any](s *Server, w http.ResponseWriter, r *http.Request, what string,
	build func(*http.Request) (R, error), call func(context.Context, R) (string, error),
) {
	err := requireUpgrade(r)
	var location string
	if err == nil {
		location, err = retryDuringStartup(r.Context(), &s.o, func() (string, error) {
			req, err := build(r)
			if err != nil {
				return "", err
			}
			return callHost(r.Context(), &s.o, what, func(ctx context.Context) (string, error) { return call(ctx, req) })
		})
	}
	if err == nil {
		err = s.tunnel(w, r, location)
	}
	if err == nil {
		return
	}
	if streamStatus(err) >= http.StatusInternalServerError && r.Context().Err() == nil {
		s.log.Warn("Failed to open a stream", "path", r.URL.Path, "err", err)
	}
	if streamStatus(err) == http.StatusTooManyRequests {
		// The runtime expires unused streaming URLs after a minute.
		w.Header().Set("Retry-After", "60")
	}
	writeText(w, streamStatus(err), err.Error())
}
