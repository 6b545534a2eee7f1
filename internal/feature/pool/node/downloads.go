// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net"
	"net/http"
	"time"

	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/feature/pool/download"
	"github.com/tombolo-dev/tombolo/internal/util/binaries"
)

const (
	// maxDownloaders limits the connections for downloads, apart from maxGuests, so that they cannot evict joins.
	maxDownloaders = 256
	// maxDownloadHeader leaves room for the headers that proxies add.
	maxDownloadHeader = 8 << 10
)

// prepareDownloads creates the handler of downloads, and returns their TLS configuration for the link port.
func (m *Member) prepareDownloads() (*tls.Config, error) {
	identity, err := download.NewIdentity(m.ca)
	if err != nil {
		return nil, err
	}
	m.downloads = download.New(download.Options{
		Pool: m.o.Pool, Pin: identity.Pin, Own: binaries.Own, Dir: binaries.ImageDir,
		Clock: clock.RealClock{}, Logger: m.o.Logger, Registerer: m.o.Registerer,
	})
	return identity.TLS, nil
}

// serveDownloads serves HTTPS on listener until ctx is canceled.
func (m *Member) serveDownloads(ctx context.Context, listener net.Listener, config *tls.Config) {
	server := &http.Server{
		Handler:        m.downloads,
		ReadTimeout:    routeTimeout,
		WriteTimeout:   time.Minute, // a download extends it while it makes progress
		MaxHeaderBytes: maxDownloadHeader,
		ErrorLog:       slog.NewLogLogger(m.o.Logger.Handler(), slog.LevelDebug), // any peer can fail a handshake
	}
	server.SetKeepAlivesEnabled(false)
	defer server.Close()
	defer context.AfterFunc(ctx, func() { _ = listener.Close() })()
	_ = server.Serve(tls.NewListener(listener, config)) // returns only when the listener is closed
}
