// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package identity

import (
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/rest"
)

const (
	// dialTimeout, keepAlive, handshakeTimeout and idlePerHost match the kubelet's transport.
	dialTimeout      = 30 * time.Second
	keepAlive        = 30 * time.Second
	handshakeTimeout = 10 * time.Second
	idlePerHost      = 25
	// idleTimeout eventually closes connections that were established with a previous certificate.
	idleTimeout = 90 * time.Second
)

// transport authenticates requests with the latest client certificate. A TLS connection is bound to the certificate of its
// handshake, so after a rotation new requests use new connections, while open watches continue on the old ones.
type transport struct {
	config  *rest.Config
	pair    func() *tls.Certificate
	current atomic.Pointer[http.Transport]
}

// newTransport returns a transport to the API server in config that authenticates with pair instead of config's credentials.
func newTransport(config *rest.Config, pair func() *tls.Certificate) (*transport, error) {
	t := &transport{config: rest.AnonymousClientConfig(config), pair: pair}
	return t, t.renew()
}

// RoundTrip implements http.RoundTripper.
func (t *transport) RoundTrip(r *http.Request) (*http.Response, error) {
	return t.current.Load().RoundTrip(r)
}

// renew switches new requests to new connections. It also reloads the API server's CA if that comes from a file.
func (t *transport) renew() error {
	secure, err := rest.TLSConfigFor(t.config)
	if err != nil {
		return fmt.Errorf("loading the API server's CA: %w", err)
	}
	if secure == nil {
		secure = &tls.Config{MinVersion: tls.VersionTLS12}
	}
	secure.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		if pair := t.pair(); pair != nil {
			return pair, nil
		}
		return &tls.Certificate{}, nil
	}
	proxy := http.ProxyFromEnvironment
	if t.config.Proxy != nil {
		proxy = t.config.Proxy
	}
	dial := (&net.Dialer{Timeout: dialTimeout, KeepAlive: keepAlive}).DialContext
	if t.config.Dial != nil {
		dial = t.config.Dial
	}
	next := utilnet.SetTransportDefaults(&http.Transport{
		Proxy: proxy, DialContext: dial, TLSClientConfig: secure, TLSHandshakeTimeout: handshakeTimeout,
		MaxIdleConnsPerHost: idlePerHost, IdleConnTimeout: idleTimeout,
	})
	if old := t.current.Swap(next); old != nil {
		old.CloseIdleConnections()
	}
	return nil
}

// CloseIdleConnections implements utilnet.CloseIdler.
func (t *transport) CloseIdleConnections() { t.current.Load().CloseIdleConnections() }

// restConfig returns a client configuration that uses the transport.
func (t *transport) restConfig() (*rest.Config, error) {
	server, _, err := rest.DefaultServerUrlFor(t.config)
	if err != nil {
		return nil, fmt.Errorf("parsing the API server address: %w", err)
	}
	return &rest.Config{Host: server.String(), Transport: t}, nil
}
