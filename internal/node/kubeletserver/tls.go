// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"context"
	"crypto/tls"
	"fmt"
	"sync"
	"time"

	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
	"github.com/tombolo-dev/tombolo/provider/kubeletapi"
)

// reloader is a certificate or CA bundle that is reloaded when its source changes.
type reloader interface {
	Run(ctx context.Context, workers int)
	AddListener(dynamiccertificates.Listener)
}

// clientCATimeout is how long the server delays accepting connections while the client CA is first loaded.
const clientCATimeout = 5 * time.Second

// changeSignal is a dynamiccertificates.Listener that coalesces notifications into a channel.
type changeSignal chan struct{}

func (n changeSignal) Enqueue() {
	wakeup.Send(n)
}

// tlsState holds the serving certificate and the client CA, which run keeps up to date.
type tlsState struct {
	config *tls.Config
	// clientCA is nil if client certificate authentication is disabled.
	clientCA dynamiccertificates.CAContentProvider
	// clientCAChanged is signaled when the client CA changes. It is nil for a CA file, which is loaded before serving starts.
	clientCAChanged changeSignal

	controller *dynamiccertificates.DynamicServingCertificateController
	sources    []reloader
}

func newTLS(o kubeletapi.TLSOptions, nodeName string, clk clock.PassiveClock) (*tlsState, error) {
	t := &tlsState{}
	if err := t.load(o, nodeName, clk); err != nil {
		t.release()
		return nil, err
	}
	return t, nil
}

func (t *tlsState) load(o kubeletapi.TLSOptions, nodeName string, clk clock.PassiveClock) error {
	if (o.CertFile == "") != (o.KeyFile == "") {
		return fmt.Errorf("kubelet API: tls-cert-file %q and tls-private-key-file %q must be set together; set both or neither",
			o.CertFile, o.KeyFile)
	}
	// Validate first, because the dynamic file loaders leak a goroutine if their initial read fails.
	if err := o.Check(); err != nil {
		return err
	}
	if err := t.loadClientCA(o); err != nil {
		return err
	}
	serving, err := t.serving(o, nodeName, clk)
	if err != nil {
		return err
	}
	base := &tls.Config{
		MinVersion: tls.VersionTLS12,
		// Client certificates are optional, since token callers have none. The authenticator verifies them.
		ClientAuth: tls.RequestClientCert,
		NextProtos: []string{"h2", "http/1.1"},
	}
	t.controller = dynamiccertificates.NewDynamicServingCertificateController(base, t.clientCA, serving, nil, nil)
	if err := t.controller.RunOnce(); err != nil {
		return fmt.Errorf("loading the serving certificate: %w", err)
	}
	for _, source := range t.sources {
		source.AddListener(t.controller)
	}
	if o.Issued != nil {
		o.Issued.AddListener(t.controller)
	}
	t.config = base.Clone()
	t.config.GetConfigForClient = t.controller.GetConfigForClient
	return nil
}

// loadClientCA sets up the client CA from o.ClientCA or o.ClientCAFile, if either is set.
func (t *tlsState) loadClientCA(o kubeletapi.TLSOptions) error {
	if o.ClientCA != nil {
		t.clientCA, t.clientCAChanged = o.ClientCA, make(changeSignal, 1)
		o.ClientCA.AddListener(t.clientCAChanged)
		t.sources = append(t.sources, o.ClientCA)
		return nil
	}
	if o.ClientCAFile == "" {
		return nil
	}
	ca, err := dynamiccertificates.NewDynamicCAContentFromFile("client-ca-bundle", o.ClientCAFile)
	if err != nil {
		return fmt.Errorf("reading --client-ca-file %s: %w", o.ClientCAFile, err)
	}
	t.clientCA = ca
	t.sources = append(t.sources, ca)
	return nil
}

// issuedOrSelfSigned provides the cluster-issued serving certificate, and a self-signed one until that is available.
type issuedOrSelfSigned struct {
	dynamiccertificates.CertKeyContentProvider
	selfSigned dynamiccertificates.CertKeyContentProvider
}

func (c issuedOrSelfSigned) CurrentCertKeyContent() (certPEM, keyPEM []byte) {
	if certPEM, keyPEM = c.CertKeyContentProvider.CurrentCertKeyContent(); len(certPEM) > 0 && len(keyPEM) > 0 {
		return certPEM, keyPEM
	}
	return c.selfSigned.CurrentCertKeyContent()
}

// serving returns the source of the serving certificate: the configured files, the cluster, or a new self-signed certificate.
func (t *tlsState) serving(
	o kubeletapi.TLSOptions, nodeName string, clk clock.PassiveClock,
) (dynamiccertificates.CertKeyContentProvider, error) {
	if o.CertFile != "" {
		files, err := dynamiccertificates.NewDynamicServingContentFromFiles("kubelet-serving", o.CertFile, o.KeyFile)
		if err != nil {
			return nil, fmt.Errorf("reading --tls-cert-file %s and --tls-private-key-file %s: %w", o.CertFile, o.KeyFile, err)
		}
		t.sources = append(t.sources, files)
		return files, nil
	}
	certPEM, keyPEM, err := newSelfSigned(nodeName, o.Addresses, clk.Now())
	if err != nil {
		return nil, fmt.Errorf("generating a self-signed serving certificate: %w", err)
	}
	selfSigned, err := dynamiccertificates.NewStaticCertKeyContent("self-signed", certPEM, keyPEM)
	if err != nil || o.Issued == nil {
		return selfSigned, err
	}
	return issuedOrSelfSigned{CertKeyContentProvider: o.Issued, selfSigned: selfSigned}, nil
}

// release frees the loaders' resources when run will never be called.
func (t *tlsState) release() {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	t.run(ctx)
}

// run reloads the serving certificate and the client CA on change until ctx is canceled.
func (t *tlsState) run(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	for _, source := range t.sources {
		wg.Go(func() { source.Run(ctx, 1) })
	}
	if t.controller != nil {
		t.controller.Run(1, ctx.Done())
	}
}

// awaitClientCA waits for run to load the client CA, and returns false if it is not loaded within clientCATimeout. The wait is
// short because callers with a bearer token do not need the CA.
func (t *tlsState) awaitClientCA(ctx context.Context, clk clock.Clock) bool {
	if t.clientCA == nil {
		return true
	}
	timer := clk.NewTimer(clientCATimeout)
	defer timer.Stop()
	for {
		if _, known := t.clientCA.VerifyOptions(); known {
			return true
		}
		select {
		case <-t.clientCAChanged:
		case <-timer.C():
			return false
		case <-ctx.Done():
			return false
		}
	}
}
