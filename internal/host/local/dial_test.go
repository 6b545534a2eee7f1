// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package local

import (
	"context"
	"io"
	"net"
	"sync"
	"testing"

	"github.com/containerd/errdefs"
	"google.golang.org/grpc"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// echo is a server that echoes its input once the client has half-closed.
func echo(t *testing.T) string {
	t.Helper()
	listener, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			wg.Go(func() {
				defer conn.Close()
				data, _ := io.ReadAll(conn)
				_, _ = conn.Write(data)
			})
		}
	})
	t.Cleanup(func() {
		_ = listener.Close()
		wg.Wait()
	})
	return listener.Addr().String()
}

// answers is a runtime connection that responds to every streaming request with one URL.
type answers struct {
	grpc.ClientConnInterface
	url string
	err error
}

func (a answers) Invoke(_ context.Context, _ string, _, reply any, _ ...grpc.CallOption) error {
	switch r := reply.(type) {
	case *runtimeapi.ExecResponse:
		r.Url = a.url
	case *runtimeapi.AttachResponse:
		r.Url = a.url
	case *runtimeapi.PortForwardResponse:
		r.Url = a.url
	}
	return a.err
}

func roundTrip(t *testing.T, conn net.Conn) string {
	t.Helper()
	defer conn.Close()
	if _, err := io.WriteString(conn, "hello"); err != nil {
		t.Fatal(err)
	}
	half, ok := conn.(interface{ CloseWrite() error })
	if !ok {
		t.Fatalf("%T has no half-close", conn)
	}
	if err := half.CloseWrite(); err != nil {
		t.Fatal(err)
	}
	data, err := io.ReadAll(conn)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func TestStreamingDialsOnlyTheRuntimeReportedAddress(t *testing.T) {
	h, _ := newTestHost(t)
	address := echo(t)
	if _, err := h.DialStreaming(t.Context(), address); !errdefs.IsPermissionDenied(err) {
		t.Fatalf("before the runtime reported an address: %v", err)
	}
	for name, call := range map[string]func(runtimeapi.RuntimeServiceClient) error{
		"exec": func(c runtimeapi.RuntimeServiceClient) error {
			return second(c.Exec(t.Context(), &runtimeapi.ExecRequest{}))
		},
		"attach": func(c runtimeapi.RuntimeServiceClient) error {
			return second(c.Attach(t.Context(), &runtimeapi.AttachRequest{}))
		},
		"port-forward": func(c runtimeapi.RuntimeServiceClient) error {
			return second(c.PortForward(t.Context(), &runtimeapi.PortForwardRequest{}))
		},
	} {
		t.Run(name, func(t *testing.T) {
			h, _ := newTestHost(t) // no address is recorded yet
			client := runtimeapi.NewRuntimeServiceClient(h.ObserveStreaming(answers{url: "http://" + address + "/exec/token"}))
			if err := call(client); err != nil {
				t.Fatal(err)
			}
			conn, err := h.DialStreaming(t.Context(), address)
			if err != nil {
				t.Fatal(err)
			}
			if got := roundTrip(t, conn); got != "hello" {
				t.Errorf("got %q", got)
			}
			other := echo(t)
			if _, err := h.DialStreaming(t.Context(), other); !errdefs.IsPermissionDenied(err) {
				t.Errorf("another port: %v", err)
			}
		})
	}
}

func TestStreamingAddressOfAFailedCallIsIgnored(t *testing.T) {
	h, _ := newTestHost(t)
	address := echo(t)
	client := runtimeapi.NewRuntimeServiceClient(h.ObserveStreaming(answers{url: "http://" + address + "/x", err: errdefs.ErrNotFound}))
	if _, err := client.Exec(t.Context(), &runtimeapi.ExecRequest{}); err == nil {
		t.Fatal("no error")
	}
	if _, err := h.DialStreaming(t.Context(), address); !errdefs.IsPermissionDenied(err) {
		t.Errorf("got %v", err)
	}
}

func TestStoppedStreamingServerIsUnavailable(t *testing.T) {
	h, _ := newTestHost(t)
	listener, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address := listener.Addr().String()
	_ = listener.Close()
	client := runtimeapi.NewRuntimeServiceClient(h.ObserveStreaming(answers{url: "http://" + address + "/x"}))
	if _, err := client.Exec(t.Context(), &runtimeapi.ExecRequest{}); err != nil {
		t.Fatal(err)
	}
	if _, err := h.DialStreaming(t.Context(), address); !errdefs.IsUnavailable(err) {
		t.Errorf("got %v", err)
	}
}
