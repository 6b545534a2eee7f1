// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletclient

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	vkerrdefs "github.com/virtual-kubelet/virtual-kubelet/errdefs"
	"github.com/virtual-kubelet/virtual-kubelet/node/api"
	"k8s.io/cri-streaming/pkg/streaming/portforward"
)

func serve(t *testing.T, handler http.HandlerFunc) *Client {
	t.Helper()
	c, done := New(), make(chan error)
	go func() { done <- c.Serve(t.Context(), handler) }()
	t.Cleanup(func() {
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	return c
}

func TestLogOptions(t *testing.T) {
	c := serve(t, func(w http.ResponseWriter, r *http.Request) { _, _ = io.WriteString(w, r.RequestURI) })
	for want, o := range map[string]api.ContainerLogOpts{
		"follow=false&previous=false&timestamps=false": {},
		"follow=true&limitBytes=2&previous=true&sinceSeconds=3&tailLines=1&timestamps=true": {
			Follow: true, Previous: true, Timestamps: true, Tail: 1, LimitBytes: 2, SinceSeconds: 3,
		},
		"follow=false&previous=false&sinceTime=2026-01-02T03%3A04%3A05Z&timestamps=false": {SinceTime: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)},
	} {
		log, err := c.GetContainerLogs(t.Context(), "ns", "a/b", "main", o)
		if err != nil {
			t.Fatal(err)
		}
		got, err := io.ReadAll(log)
		_ = log.Close()
		if want = "/containerLogs/ns/a%2Fb/main?" + want; string(got) != want || err != nil {
			t.Errorf("requested %s (%v), want %s", got, err, want)
		}
	}
}

func TestErrorsKeepTheirClassAndMessage(t *testing.T) {
	for code, want := range map[int][2]bool{404: {true, false}, 400: {false, true}, 422: {false, true}, 500: {}} {
		c := serve(t, func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "the reason", code) })
		_, err := c.GetStatsSummary(t.Context())
		if err == nil || err.Error() != "the reason" || [2]bool{vkerrdefs.IsNotFound(err), vkerrdefs.IsInvalidInput(err)} != want {
			t.Errorf("status %d: got %#v", code, err)
		}
	}
}

func TestSizeQueueSkipsAnEmptySizeAndEndsOnAFlood(t *testing.T) {
	sizes := make(chan api.TermSize, 2)
	sizes <- api.TermSize{}
	sizes <- api.TermSize{Width: 80, Height: 24}
	close(sizes)
	q := &sizeQueue{sizes: sizes}
	if first, second := q.Next(), q.Next(); first == nil || first.Width != 80 || first.Height != 24 || second != nil {
		t.Errorf("got %v and %v, want 80x24 and then no more sizes", first, second)
	}
}

// echoPort echoes its whole input on port 80 after EOF.
type echoPort struct{}

func (echoPort) PortForward(_ context.Context, _, _ string, port int32, stream io.ReadWriteCloser) error {
	input, err := io.ReadAll(stream)
	if port != 80 {
		return io.ErrClosedPipe
	}
	if err == nil {
		_, err = stream.Write(input)
	}
	return err
}

func TestPortForwardReportsALostConnection(t *testing.T) {
	c := serve(t, func(w http.ResponseWriter, r *http.Request) {
		port := &dyingPort{ResponseWriter: w}
		portforward.ServePortForward(port, r, port, "web", "", &portforward.V4Options{}, time.Minute, time.Minute, portforward.SupportedProtocols)
	})
	err := c.PortForward(t.Context(), "ns", "web", 80, struct {
		io.ReadCloser
		io.Writer
	}{io.NopCloser(strings.NewReader("")), io.Discard})
	if err == nil {
		t.Error("the connection ended without an error")
	}
}

// dyingPort is a port that closes the whole SPDY connection in the middle of its response.
type dyingPort struct {
	http.ResponseWriter
	conn net.Conn
}

func (h *dyingPort) Hijack() (conn net.Conn, buffered *bufio.ReadWriter, err error) {
	h.conn, buffered, err = http.NewResponseController(h.ResponseWriter).Hijack()
	return h.conn, buffered, err
}

func (h *dyingPort) PortForward(_ context.Context, _, _ string, _ int32, stream io.ReadWriteCloser) error {
	_, _ = io.WriteString(stream, "half of a response")
	return h.conn.Close()
}

func TestPortForwardPassesAHalfCloseAndErrors(t *testing.T) {
	c := serve(t, func(w http.ResponseWriter, r *http.Request) {
		portforward.ServePortForward(w, r, echoPort{}, "web", "", &portforward.V4Options{}, time.Minute, time.Minute, portforward.SupportedProtocols)
	})
	input := strings.Repeat("x", 4*bufferBytes)
	for _, port := range []int32{80, 81} {
		var out strings.Builder
		err := c.PortForward(t.Context(), "ns", "web", port, struct {
			io.ReadCloser
			io.Writer
		}{io.NopCloser(strings.NewReader(input)), &out})
		if port == 80 && (err != nil || out.String() != input) {
			t.Errorf("received %d of %d bytes, %v", out.Len(), len(input), err)
		}
		if port == 81 && (err == nil || !strings.Contains(err.Error(), io.ErrClosedPipe.Error())) {
			t.Errorf("a closed port: got %v, want the runtime's error", err)
		}
	}
}
