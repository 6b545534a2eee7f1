// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path"

	"github.com/containerd/errdefs"
	"golang.org/x/sync/semaphore"
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// containerLogHandler serves /containerLogs.
type containerLogHandler struct {
	o      *Options
	pods   podFinder
	caller hostCaller
	// heldBudget counts the bytes of incomplete lines that all requests hold.
	heldBudget *semaphore.Weighted
}

// serveLogs streams a container's log.
func (h *containerLogHandler) serveLogs(w http.ResponseWriter, r *http.Request) {
	var req host.LogRequest
	err := h.caller.awaitHost(r.Context(), func() (err error) {
		req, err = h.findLog(r)
		return err
	})
	if substituted, ok := errors.AsType[*substitutedLogError](err); ok {
		h.serveSubstitutedLog(r.Context(), w, substituted)
		return
	}
	if err != nil {
		writeText(w, logStatus(err), err.Error())
		return
	}
	out := h.newLogWriter(w, req.Timestamps)
	defer out.close()
	if req.Follow {
		// Send the headers immediately, since the first line of a followed log may come much later.
		out.begin()
		outliveServer(r)
	}
	err = h.o.ReadLog(r.Context(), req, out)
	switch {
	case err == nil:
		out.finish()
	case !out.begun():
		writeText(w, logStatus(err), fmt.Sprintf("reading the log: %v", err))
	default:
		if r.Context().Err() == nil {
			h.o.Logger.Warn("Container log stream was interrupted", "path", req.Path, "container", req.ContainerID, "err", err)
		}
		// The status is already sent, so abort the response to keep a truncated log from looking complete. The API server hides
		// the abort from its own clients, so also append an error line. Collectors follow with timestamps, and must not get one: Alloy
		// would give it the present time and skip lines when it resumes, and stern would count a stamped one as a line.
		if !req.Follow || !req.Timestamps {
			out.writeNotice(fmt.Sprintf("error: log stream interrupted: %v", err))
		}
		panic(http.ErrAbortHandler)
	}
}

func (h *containerLogHandler) newLogWriter(w http.ResponseWriter, timestamps bool) *logWriter {
	return &logWriter{w: w, flush: http.NewResponseController(w).Flush, timestamps: timestamps, budget: h.heldBudget}
}

// findLog resolves a request to a log file and checks that the file is readable, so that an unreachable host or a deleted log
// is reported with an error status before streaming starts.
func (h *containerLogHandler) findLog(r *http.Request) (host.LogRequest, error) {
	var none host.LogRequest
	opts, err := parseLogOptions(r.URL.Query())
	if err != nil {
		return none, err
	}
	container := r.PathValue("container")
	pod, err := h.pods.pod(r)
	if err != nil {
		return none, err
	}
	if c, _ := podrules.Find(pod, container); c == nil {
		return none, errNoContainer(pod, container)
	}
	status := h.pods.podStatus(pod)
	if podrules.Substituted(&status) {
		return none, &substitutedLogError{pod: pod, container: container, message: status.Message, options: opts}
	}
	source, err := selectLog(pod.Name, &status, container, opts.Previous)
	if err != nil {
		return none, err
	}
	file, err := h.logPath(pod, container, source)
	if err != nil {
		return none, err
	}
	// Read a single byte to check that the host responds and the file exists.
	_, err = callHost(r.Context(), h.caller, "reading the log", func(ctx context.Context) ([]byte, error) {
		return h.o.Logs.ReadTail(ctx, file, 1)
	})
	if errdefs.IsNotFound(err) {
		return none, errLogGone(source)
	}
	return logRequest(opts, file, source.containerID, h.o.HostTime()), err
}

// logPath returns the log file of a container instance. The runtime reports the path until the container is removed. The file
// can outlive the container, so the fallback is the path it was created with.
func (h *containerLogHandler) logPath(pod *v1.Pod, container string, source logSource) (string, error) {
	observed, err := h.pods.view.RuntimeStatus(pod.UID)
	if err == nil && observed != nil {
		for i := range observed.Containers {
			if c := &observed.Containers[i]; c.ID == source.containerID && c.LogPath != "" {
				return c.LogPath, nil
			}
		}
	}
	if facts := h.o.Facts(); facts != nil && facts.PodLogsDir != "" {
		return path.Join(cri.LogDirectory(facts.PodLogsDir, pod), cri.ContainerLogPath(container, source.restartCount)), nil
	}
	if err == nil {
		err = h.caller.notObserved(observed)
	}
	if err != nil {
		return "", fmt.Errorf("looking up container %q of pod %q in the runtime: %w", container, pod.Name, err)
	}
	return "", errLogGone(source)
}

// errLogGone returns the kubelet's error for a log that is neither known to the runtime nor on disk.
func errLogGone(source logSource) error {
	return statusErrorf(http.StatusBadRequest, "unable to retrieve container logs for %s://%s", cri.RuntimeName, source.containerID)
}
