// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package wss

import (
	"context"
	"io"
	"log/slog"
	"net"
	"net/http"
	"path"
	"sync"
	"time"

	"github.com/gorilla/websocket"

	"github.com/tombolo-dev/tombolo/internal/util/connlimit"
	"github.com/tombolo-dev/tombolo/internal/util/inbox"
)

const (
	// maxHeaderBytes leaves room for the headers that CDNs and ingresses add.
	maxHeaderBytes = 16 << 10
	readTimeout    = 10 * time.Second
	// writeTimeout lets a slow machine download the binary.
	writeTimeout = 30 * time.Minute
	// maxRequests limits the requests in flight that are not upgrades.
	maxRequests = 256
)

// Listen adds plain HTTP to a listener for TLS connections. An accepted connection that starts with a WebSocket upgrade, at any
// path, carries the content of the messages. One that starts with another HTTP request returns io.EOF, and the request goes to
// handler, which may be nil. The paths / and …/healthz return 200 for the health checks of load balancers.
//
// The first Read detects the protocol and performs the upgrade, so the caller's limits on unauthenticated connections cover both.
func Listen(inner net.Listener, handler http.Handler) net.Listener {
	if handler == nil {
		handler = http.NotFoundHandler()
	}
	l := &listener{Listener: inner, handler: handler, requests: inbox.New(inner.Addr()), limiter: connlimit.New(maxRequests)}
	l.server = &http.Server{
		Handler: l, ReadTimeout: readTimeout, WriteTimeout: writeTimeout, MaxHeaderBytes: maxHeaderBytes,
		ErrorLog:    slog.NewLogLogger(slog.DiscardHandler, slog.LevelError),
		ConnContext: func(ctx context.Context, c net.Conn) context.Context { return context.WithValue(ctx, connKey{}, c) },
	}
	l.server.SetKeepAlivesEnabled(false) // only a connection's first request can be an upgrade
	l.serving.Go(func() { _ = l.server.Serve(l.requests) })
	return l
}

type connKey struct{}

type listener struct {
	net.Listener
	handler  http.Handler
	server   *http.Server
	requests *inbox.Listener
	limiter  *connlimit.Limiter
	serving  sync.WaitGroup
}

// Accept returns the next connection without reading from it.
func (l *listener) Accept() (net.Conn, error) {
	socket, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	c := &acceptedConn{Conn: socket}
	c.stream = sync.OnceValues(func() (io.ReadWriter, error) { return c.detect(l.requests) })
	return c, nil
}

// Close also aborts the HTTP requests in flight. Upgraded connections stay open.
func (l *listener) Close() error {
	err := l.Listener.Close()
	_ = l.server.Close()
	l.serving.Wait()
	return err
}

// ServeHTTP serves the only request of a connection.
func (l *listener) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c, _ := r.Context().Value(connKey{}).(*httpConn)
	if websocket.IsWebSocketUpgrade(r) {
		if ws, err := (&websocket.Upgrader{}).Upgrade(w, r, nil); err == nil { // Upgrade reports an error to the peer
			c.upgraded.Store(true)
			c.decide(ws)
		}
		return
	}
	c.accepted.detached.Store(true)
	c.release.Store(new(l.limiter.Add(c.RemoteAddr(), func() { _ = c.Close() })))
	c.decide(nil)
	switch {
	case r.Header.Get("Sec-WebSocket-Key") != "":
		http.Error(w, "A proxy removed the Upgrade or Connection header.", http.StatusUpgradeRequired)
	case r.URL.Path == "/" || path.Base(r.URL.Path) == "healthz":
		_, _ = io.WriteString(w, "ok\n")
	default:
		l.handler.ServeHTTP(w, r)
	}
}
