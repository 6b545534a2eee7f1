// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"context"
	"net/http"
)

// inFlight is a request that the Server cancels and waits for when it stops. Only the request's goroutine uses it.
type inFlight struct {
	server *Server
	cancel context.CancelFunc
	// release ends the ownership of the request's current owner: the Server, or Options.RunStream.
	release func()
}

type inFlightKey struct{}

// trackRequest registers an in-flight request, and returns it with its context. The caller must call finish, unless the result is nil
// because the server is shutting down.
func (s *Server) trackRequest(ctx context.Context) (context.Context, *inFlight) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.running.Err() != nil {
		return ctx, nil
	}
	s.requests.Add(1)
	ctx, cancel := context.WithCancel(ctx)
	unbind := context.AfterFunc(s.running, cancel)
	request := &inFlight{server: s, cancel: cancel, release: func() {
		unbind()
		s.requests.Done()
	}}
	return context.WithValue(ctx, inFlightKey{}, request), request
}

func (f *inFlight) finish() {
	f.cancel()
	f.release()
}

// outliveServer passes a request to Options.RunStream. It is the counterpart of hijacking for a plain response.
func outliveServer(r *http.Request) {
	request, ok := r.Context().Value(inFlightKey{}).(*inFlight)
	if !ok {
		return
	}
	finished := make(chan struct{})
	request.server.o.RunStream(func(ctx context.Context) {
		defer context.AfterFunc(ctx, request.cancel)()
		<-finished
	})
	request.release()
	request.release = func() { close(finished) }
}
