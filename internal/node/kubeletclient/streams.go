// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletclient

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"

	"github.com/virtual-kubelet/virtual-kubelet/node/api"
	v1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/remotecommand"
	clientspdy "k8s.io/client-go/transport/spdy"
	"k8s.io/cri-streaming/pkg/streaming/portforward"
	"k8s.io/streaming/pkg/httpstream"
	"k8s.io/streaming/pkg/httpstream/spdy"
)

// RunInContainer runs a command in a container. A nonzero exit code is returned as an ExitError of k8s.io/utils/exec.
func (c *Client) RunInContainer(ctx context.Context, namespace, pod, container string, command []string, streams api.AttachIO) error {
	query := streamQuery(streams)
	query[v1.ExecCommandParam] = command
	return c.stream(ctx, location(query, "exec", namespace, pod, container), streams)
}

// AttachToContainer connects streams to a container's main process.
func (c *Client) AttachToContainer(ctx context.Context, namespace, pod, container string, streams api.AttachIO) error {
	return c.stream(ctx, location(streamQuery(streams), "attach", namespace, pod, container), streams)
}

func streamQuery(streams api.AttachIO) url.Values {
	query := url.Values{}
	for name, set := range map[string]bool{
		v1.ExecStdinParam: streams.Stdin() != nil, v1.ExecStdoutParam: streams.Stdout() != nil,
		v1.ExecStderrParam: streams.Stderr() != nil, v1.ExecTTYParam: streams.TTY(),
	} {
		if set {
			query.Set(name, "1")
		}
	}
	return query
}

func (c *Client) stream(ctx context.Context, u *url.URL, streams api.AttachIO) error {
	upgrader, err := c.upgrader()
	if err != nil {
		return err
	}
	executor, err := remotecommand.NewSPDYExecutorRejectRedirects(upgrader, clientspdy.NewUpgraderForStreaming(upgrader), http.MethodPost, u)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// The error is not wrapped, because virtual-kubelet finds the exit code with a type assertion.
	return executor.StreamWithContext(ctx, remotecommand.StreamOptions{
		Stdin: streams.Stdin(), Stdout: streams.Stdout(), Stderr: streams.Stderr(), Tty: streams.TTY(),
		TerminalSizeQueue: &sizeQueue{sizes: streams.Resize(), done: ctx.Done()},
	})
}

// upgrader returns a transport for one SPDY connection.
func (c *Client) upgrader() (*spdy.SpdyRoundTripper, error) {
	return spdy.NewRoundTripperWithConfig(spdy.RoundTripperConfig{UpgradeTransport: c.transport})
}

// maxEmptySizes is the number of consecutive 0x0 sizes that end a sizeQueue. A terminal can report that size once, but
// virtual-kubelet sends it in a busy loop after the client has closed its resize stream.
const maxEmptySizes = 10

type sizeQueue struct {
	sizes <-chan api.TermSize
	done  <-chan struct{}
}

// Next returns the next terminal size, or nil if there will be no more.
func (q *sizeQueue) Next() *remotecommand.TerminalSize {
	for range maxEmptySizes {
		select {
		case <-q.done:
			return nil
		case size := <-q.sizes:
			if size != (api.TermSize{}) {
				return &remotecommand.TerminalSize{Width: size.Width, Height: size.Height}
			}
		}
	}
	return nil
}

// PortForward connects stream to a port of a pod, until the pod's end closes or ctx is canceled. The end of stream's input is
// forwarded as a half-close.
func (c *Client) PortForward(ctx context.Context, namespace, pod string, port int32, stream io.ReadWriteCloser) error {
	upgrader, err := c.upgrader()
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, location(nil, "portForward", namespace, pod).String(), nil)
	if err != nil {
		return err
	}
	conn, _, err := clientspdy.NegotiateStreaming(clientspdy.NewUpgraderForStreaming(upgrader), &http.Client{Transport: upgrader}, req, portforward.ProtocolV1Name)
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	return errors.Join(forward(conn, port, stream), ctx.Err())
}

func forward(conn httpstream.Connection, port int32, stream io.ReadWriter) error {
	open := func(kind string) (httpstream.Stream, error) {
		headers := http.Header{}
		headers.Set(v1.StreamType, kind)
		headers.Set(v1.PortHeader, strconv.Itoa(int(port)))
		headers.Set(v1.PortForwardRequestIDHeader, "0")
		return conn.CreateStream(headers)
	}
	failure, err := open(v1.StreamTypeError)
	if err != nil {
		return fmt.Errorf("opening the error stream for port %d: %w", port, err)
	}
	// Both streams are read at once, because an unread frame blocks the connection.
	message := make(chan []byte, 1)
	go func() {
		text, _ := io.ReadAll(failure)
		message <- text
	}()
	data, err := open(v1.StreamTypeData)
	if err != nil {
		return fmt.Errorf("opening the data stream for port %d: %w", port, err)
	}
	go func() { // not awaited: only the caller can interrupt a read of stream
		_, _ = io.Copy(data, stream)
		_ = data.Close()
	}()
	if _, err := io.Copy(stream, data); err != nil {
		return fmt.Errorf("forwarding data from port %d: %w", port, err)
	}
	if text := <-message; len(text) > 0 {
		return errors.New(string(text))
	}
	select {
	case <-conn.CloseChan(): // its streams have ended as if the pod had closed them
		return fmt.Errorf("forwarding data from port %d: lost the connection to the pod", port)
	default:
		return nil
	}
}
