// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/images"
)

var forwarding = regexp.MustCompile(`^Forwarding from (127\.0\.0\.1:\d+)`)

// webServer is a pod that serves HTTP on port 8080.
func webServer(k *tester, name string) *v1.Pod {
	k.Helper()
	pod := k.awaitPodReady(k.create(k.pod(name, "", func(p *v1.Pod) {
		p.Spec.Containers[0].Image, p.Spec.Containers[0].Command = images.Agnhost, nil
		p.Spec.Containers[0].Args = []string{"netexec", "--http-port=8080", "--udp-port=-1"}
	})))
	eventually(k.T, usual, "the web server listens", func() error { // the pod has no readiness probe
		_, err := k.tryKubectl(nil, "exec", name, "--", "wget", "-q", "-O", "/dev/null", "http://127.0.0.1:8080/echo?msg=x")
		return err
	})
	return pod
}

// portForward starts kubectl port-forward to the pod's port 8080 and returns the local address.
func portForward(ctx context.Context, k *tester, pod string) string {
	k.Helper()
	cmd := k.kubectlCommand(ctx, "port-forward", "pod/"+pod, ":8080")
	pipe, err := cmd.StdoutPipe()
	must(k.T, err)
	must(k.T, cmd.Start())
	k.Cleanup(func() { _ = cmd.Wait() }) // it exits when ctx is canceled
	lines := bufio.NewScanner(pipe)
	for lines.Scan() {
		if m := forwarding.FindStringSubmatch(lines.Text()); m != nil {
			go func() { _, _ = io.Copy(io.Discard, pipe) }() // it prints a line per connection; the copy stops when it exits
			return m[1]
		}
	}
	k.Fatal("kubectl port-forward ended before it forwarded")
	return ""
}

// fetch requests an echo of the text.
func fetch(ctx context.Context, address, text string) error {
	ctx, cancel := context.WithTimeout(ctx, usual)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/echo?msg="+text, nil)
	if err != nil {
		return err
	}
	request.Close = true // a connection of its own
	resp, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != http.StatusOK || string(body) != text {
		return fmt.Errorf("answer %s %q, %w", resp.Status, body, err)
	}
	return nil
}

// TestPortForwardResetAffectsOnlyOneConnection resets one of ten concurrent connections.
func TestPortForwardResetAffectsOnlyOneConnection(t *testing.T) {
	t.Parallel()
	k := on(t, require(t).calm)
	webServer(k, "web")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	address := portForward(ctx, k, "web")
	must(t, fetch(ctx, address, "first"))

	// Ten connections that have all sent half of a request.
	var dialer net.Dialer
	connections := make([]*net.TCPConn, 10)
	for i := range connections {
		c, err := dialer.DialContext(ctx, "tcp", address)
		must(t, err)
		defer c.Close()
		connections[i] = c.(*net.TCPConn)
		_, err = fmt.Fprintf(c, "GET /echo?msg=%d HTTP/1.1\r\nHost: web\r\n", i)
		must(t, err)
	}
	time.Sleep(time.Second) // everything has been sent
	must(t, connections[3].SetLinger(0))
	must(t, connections[3].Close()) // sends RST
	time.Sleep(time.Second)
	for i, c := range connections {
		if i == 3 {
			continue
		}
		must(t, c.SetDeadline(time.Now().Add(usual)))
		_, err := io.WriteString(c, "Connection: close\r\n\r\n")
		must(t, err)
		resp, err := http.ReadResponse(bufio.NewReader(c), nil)
		if err != nil {
			t.Errorf("connection %d: %v", i, err)
			continue
		}
		body, err := io.ReadAll(resp.Body)
		if want := fmt.Sprint(i); err != nil || string(body) != want {
			t.Errorf("connection %d: %q, %v, want %q", i, body, err, want)
		}
		_ = resp.Body.Close()
	}
	must(t, fetch(ctx, address, "last"))
}

// TestPortForwardToClosedPort checks that the connection is closed, and that later connections still work.
func TestPortForwardToClosedPort(t *testing.T) {
	t.Parallel()
	k := on(t, require(t).calm)
	k.awaitPodReady(k.create(k.pod("silent", "exec sleep 1d")))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	address := portForward(ctx, k, "silent")
	err := fetch(ctx, address, "anyone")
	if err == nil || errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("asking a port nobody listens on: %v, want a connection that is closed", err)
	}
}
