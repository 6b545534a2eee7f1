// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"slices"

	"github.com/gorilla/websocket"
	"github.com/moby/spdystream/spdy"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/remotecommand"
)

// channel is one of a command's streams. Its number starts each of its WebSocket messages.
type channel struct {
	number byte
	// kind names the channel in the headers of its SPDY stream.
	kind string
}

var (
	errorChannel  = channel{remotecommand.StreamErr, v1.StreamTypeError}
	stdinChannel  = channel{remotecommand.StreamStdIn, v1.StreamTypeStdin}
	stdoutChannel = channel{remotecommand.StreamStdOut, v1.StreamTypeStdout}
	stderrChannel = channel{remotecommand.StreamStdErr, v1.StreamTypeStderr}
	resizeChannel = channel{remotecommand.StreamResize, v1.StreamTypeResize}
)

// channelClient makes a client of v5.channel.k8s.io look like a SPDY client. It converts one frame at a time, and queues nothing.
type channelClient struct {
	webSocketClient
	// channels are in the order of their SPDY streams.
	channels []channel
	// message is a reusable buffer for Write.
	message []byte
}

// newChannelClient returns a client with the channels that the runtime expects for a command.
func newChannelClient(conn *websocket.Conn, command commandRequest) *channelClient {
	channels := []channel{errorChannel} // its stream must be errorStream
	if command.GetStdin() {
		channels = append(channels, stdinChannel)
	}
	if command.GetStdout() {
		channels = append(channels, stdoutChannel)
	}
	if command.GetStderr() {
		channels = append(channels, stderrChannel)
	}
	if command.GetTty() {
		channels = append(channels, resizeChannel)
	}
	return &channelClient{webSocketClient: webSocketClient{conn}, channels: channels}
}

// streamID returns the ID of the SPDY stream with an index in channels. The streams of a client have odd IDs.
func streamID(index int) uint32 { return uint32(2*index + 1) } //nolint:gosec // there are at most five channels

// greeting returns the empty message by which clients recognize an established connection. It is on the lowest output channel.
func (c *channelClient) greeting() []byte {
	for _, output := range []channel{stdoutChannel, stderrChannel} {
		if slices.Contains(c.channels, output) {
			return []byte{output.number}
		}
	}
	return []byte{errorChannel.number}
}

// Write sends the payloads of SPDY data frames, and drops all other frames. It requires whole frames, as exitStatusWriter writes them.
func (c *channelClient) Write(frames []byte) (int, error) {
	for rest := frames; len(rest) > 0; {
		length := spdyHeaderBytes + int(spdyBodyBytes(rest))
		if err := c.sendPayload(rest[:length]); err != nil {
			return 0, err
		}
		rest = rest[length:]
	}
	return len(frames), nil
}

func (c *channelClient) sendPayload(frame []byte) error {
	id, payload := binary.BigEndian.Uint32(frame), frame[spdyHeaderBytes:]
	if spdyAccepts(frame, errorStream) {
		return c.send(c.greeting())
	}
	for i, output := range c.channels {
		if id == streamID(i) && len(payload) > 0 {
			c.message = append(c.message[:0], output.number)
			c.message = append(c.message, payload...)
			return c.send(c.message)
		}
	}
	return nil
}

func (c *channelClient) send(message []byte) error {
	_, err := c.webSocketClient.Write(message)
	return err
}

// CopyInput opens the SPDY streams, and then converts the client's messages and pings. It does not wait for the runtime to accept the
// streams, because the runtime handles the frames of a stream in order.
func (c *channelClient) CopyInput(to io.Writer) error {
	if err := c.openStreams(to); err != nil {
		return err
	}
	chunk := make([]byte, inputChunkBytes)
	pinged := func() { _, _ = to.Write(spdyPingFrame) } // keeps the runtime's idle timeout from expiring
	return c.readMessages(pinged, func(message io.Reader) error { return c.convert(message, to, chunk) })
}

func (c *channelClient) openStreams(to io.Writer) error {
	framer, err := spdy.NewFramer(to, nil)
	if err != nil {
		return err
	}
	for i, stream := range c.channels {
		headers := http.Header{}
		headers.Set(v1.StreamType, stream.kind)
		if err := framer.WriteFrame(&spdy.SynStreamFrame{StreamId: spdy.StreamId(streamID(i)), Headers: headers}); err != nil {
			return err
		}
	}
	return nil
}

// convert writes one message as SPDY data frames. It ignores an empty message, and one for a channel that takes no input.
func (c *channelClient) convert(message io.Reader, to io.Writer, chunk []byte) error {
	number, err := readByte(message)
	closes := err == nil && number == remotecommand.StreamClose
	if closes {
		number, err = readByte(message)
	}
	if errors.Is(err, io.EOF) {
		return nil
	}
	if err != nil {
		return err
	}
	index := slices.IndexFunc(c.channels, func(input channel) bool {
		return input.number == number && (input == stdinChannel || input == resizeChannel)
	})
	switch {
	case index < 0:
	case closes:
		_, err = to.Write(spdyDataFrame(streamID(index), spdyFin, nil))
	default:
		_, err = io.CopyBuffer(spdyStreamWriter{to: to, id: streamID(index)}, message, chunk)
	}
	return err
}

func readByte(r io.Reader) (byte, error) {
	var one [1]byte
	_, err := io.ReadFull(r, one[:])
	return one[0], err
}

// failOverWebSocket accepts a client of v5.channel.k8s.io only to send it a status. An error means that the client has disconnected.
func (h *streamHandler) failOverWebSocket(w http.ResponseWriter, r *http.Request, status metav1.Status) error {
	body, err := json.Marshal(status)
	if err != nil {
		return err
	}
	conn, err := acceptWebSocket(w, r, remotecommand.StreamProtocolV5Name)
	if err != nil {
		return err
	}
	client := webSocketClient{conn}
	defer client.Close()
	timeout := h.o.Clock.AfterFunc(abortTimeout, func() { _ = client.Close() })
	defer timeout.Stop()
	if _, err := client.Write(append([]byte{errorChannel.number}, body...)); err != nil {
		return err
	}
	if err := client.CloseWrite(); err != nil {
		return err
	}
	return client.CopyInput(io.Discard) // unread input would reset the connection, which can discard the status
}
