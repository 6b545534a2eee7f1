// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pod

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// kubeletAPI calls the node's kubelet API directly, without credentials, and returns the status.
func kubeletAPI(f *framework.Fixture, path string) int {
	f.Helper()
	node, err := f.Client().CoreV1().Nodes().Get(f.Context(), f.NodeName, metav1.GetOptions{})
	framework.Must(f.T, err)
	address := fmt.Sprintf("%s:%d", node.Status.Addresses[0].Address, node.Status.DaemonEndpoints.KubeletEndpoint.Port)
	ca, err := os.ReadFile(f.Env.Cluster.CAFile())
	framework.Must(f.T, err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca)
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}}
	defer transport.CloseIdleConnections()
	ctx, cancel := context.WithTimeout(f.Context(), framework.Timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+address+path, nil)
	framework.Must(f.T, err)
	resp, err := (&http.Client{Transport: transport}).Do(request)
	framework.Must(f.T, err)
	defer resp.Body.Close()
	return resp.StatusCode
}

// TestHostRejectsUntrustedClients checks that the host closes the connection without a response, and logs the reason.
func TestHostRejectsUntrustedClients(t *testing.T) {
	t.Parallel()
	shared := framework.SharedNode(t)
	shared.RequireTLS(t)
	certs := framework.MakeCertificates(t, shared)
	for _, tc := range []struct {
		name    string
		config  *tls.Config // nil: no TLS
		message string      // in the host's log
	}{
		{"no certificate", &tls.Config{}, "didn't provide a certificate"},
		{"an expired certificate", &tls.Config{Certificates: []tls.Certificate{certs.Expired}}, "expired"},
		{"a certificate of another authority", &tls.Config{Certificates: []tls.Certificate{certs.Foreign}}, "unknown authority"},
		{"a certificate for serving", &tls.Config{Certificates: []tls.Certificate{certs.WrongUsage}}, "usage"},
		{"a certificate of another node", &tls.Config{Certificates: []tls.Certificate{certs.OtherNode}}, "only " + shared.NodeName + " may control this host"},
		{"an old version of TLS", &tls.Config{Certificates: []tls.Certificate{certs.Right}, MaxVersion: tls.VersionTLS12}, "version"},
		{"plain HTTP", nil, "plain HTTP"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			begin := len(shared.HostLog(t))
			answer, err := callHost(t, shared, tc.config, certs.Roots)
			if err == nil || len(answer) > 0 {
				t.Errorf("the host answered %q (%v)", answer, err)
			}
			poll.Eventually(t, framework.Timeout, "a line in the host's log that says why: "+tc.message, func() error {
				if added := shared.HostLog(t)[begin:]; !strings.Contains(added, tc.message) {
					return fmt.Errorf("there is only %q", added)
				}
				return nil
			})
		})
	}
	t.Run("the right certificate", func(t *testing.T) {
		answer, err := callHost(t, shared, &tls.Config{Certificates: []tls.Certificate{certs.Right}}, certs.Roots)
		if err != nil || len(answer) == 0 {
			t.Errorf("the host did not answer: %v", err)
		}
	})
}

// callHost connects to the host, sends the HTTP/2 client preface, and returns the first bytes of the response after the TLS handshake.
func callHost(t *testing.T, node *framework.Node, config *tls.Config, roots *x509.CertPool) ([]byte, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", node.LinkAddress())
	framework.Must(t, err)
	defer conn.Close()
	deadline, _ := ctx.Deadline()
	framework.Must(t, conn.SetDeadline(deadline))
	hello := "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\x00\x00\x00\x04\x00\x00\x00\x00\x00"
	if config == nil {
		_, err = io.WriteString(conn, "GET / HTTP/1.1\r\nHost: x\r\n\r\n")
		framework.Must(t, err)
		answer, err := io.ReadAll(conn)
		if strings.HasPrefix(string(answer), "HTTP") {
			return answer, nil
		}
		return nil, fmt.Errorf("%w and %d bytes that are not HTTP", err, len(answer))
	}
	config.RootCAs, config.NextProtos, config.ServerName = roots, []string{"h2"}, node.Host.Address().String()
	secure := tls.Client(conn, config)
	if err := secure.HandshakeContext(ctx); err != nil {
		return nil, err
	}
	// In TLS 1.3 the client completes the handshake before the server verifies its certificate.
	if _, err := io.WriteString(secure, hello); err != nil {
		return nil, err
	}
	answer := make([]byte, 64)
	n, err := secure.Read(answer)
	return answer[:n], err
}
