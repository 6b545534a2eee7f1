// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/gorilla/websocket"
	"k8s.io/apimachinery/pkg/util/portforward"
	"k8s.io/apimachinery/pkg/util/remotecommand"
	"k8s.io/streaming/pkg/httpstream"
	"k8s.io/streaming/pkg/httpstream/spdy"
)

// translation connects a WebSocket client to the runtime's SPDY server, which lacks kubectl's WebSocket protocols.
//
// The translator of k8s.io/apiserver is unsuitable: it queues 50 frames for each stalled client, outside the streams' shared budget, and
// reports success if the runtime's connection closes without a status.
type translation struct {
	clientProtocol, runtimeProtocol string
	adapt                           func(*websocket.Conn) clientConn
}

// commandRequest is an ExecRequest or an AttachRequest of CRI.
type commandRequest interface {
	GetStdin() bool
	GetStdout() bool
	GetStderr() bool
	GetTty() bool
}

// translationFor returns the translation for r, whose CRI request is criRequest, or nil if the runtime speaks the client's protocol.
func translationFor(r *http.Request, criRequest any) *translation {
	command, isCommand := criRequest.(commandRequest)
	switch {
	case isCommand && offersWebSocket(r, remotecommand.StreamProtocolV5Name):
		return &translation{
			clientProtocol:  remotecommand.StreamProtocolV5Name,
			runtimeProtocol: remotecommand.StreamProtocolV4Name,
			adapt:           func(conn *websocket.Conn) clientConn { return newChannelClient(conn, command) },
		}
	case !isCommand && tunnelsSPDY(r):
		return &translation{
			clientProtocol:  portforward.WebsocketsSPDYTunnelingPortForwardV1,
			runtimeProtocol: portforward.PortForwardV1Name,
			adapt:           func(conn *websocket.Conn) clientConn { return webSocketClient{conn} },
		}
	default:
		return nil
	}
}

func offersWebSocket(r *http.Request, protocol string) bool {
	return websocket.IsWebSocketUpgrade(r) && slices.Contains(websocket.Subprotocols(r), protocol)
}

// tunnelsSPDY reports whether a port-forward client sends SPDY inside a WebSocket.
func tunnelsSPDY(r *http.Request) bool {
	return offersWebSocket(r, portforward.WebsocketsSPDYTunnelingPortForwardV1)
}

// runtimeRequest returns the upgrade request that a SPDY client would have sent instead of r. Without a translation, it returns r.
func (t *translation) runtimeRequest(r *http.Request) *http.Request {
	if t == nil {
		return r
	}
	out := r.Clone(r.Context())
	out.Method = http.MethodPost
	out.Header = http.Header{
		httpstream.HeaderConnection:      {httpstream.HeaderUpgrade},
		httpstream.HeaderUpgrade:         {spdy.HeaderSpdy31},
		httpstream.HeaderProtocolVersion: {t.runtimeProtocol},
	}
	return out
}

// acceptWebSocket upgrades the client's connection. If that fails, the client has received the reason.
func acceptWebSocket(w http.ResponseWriter, r *http.Request, protocol string) (*websocket.Conn, error) {
	upgrader := websocket.Upgrader{
		Subprotocols: []string{protocol},
		CheckOrigin:  func(*http.Request) bool { return true }, // the API server forwards the Origin of its own client
	}
	return upgrader.Upgrade(w, r, nil)
}

// webSocketClient is a client whose messages carry the runtime's protocol unchanged.
type webSocketClient struct{ conn *websocket.Conn }

// Write sends one message in one frame, because some clients take each frame for a message.
func (c webSocketClient) Write(output []byte) (int, error) {
	if err := c.conn.WriteMessage(websocket.BinaryMessage, output); err != nil {
		return 0, err
	}
	return len(output), nil
}

func (c webSocketClient) CopyInput(to io.Writer) error {
	chunk := make([]byte, inputChunkBytes)
	return c.readMessages(func() {}, func(message io.Reader) error {
		_, err := io.CopyBuffer(to, message, chunk)
		return err
	})
}

// readMessages responds to pings and passes each message to handle, until the client closes the connection.
func (c webSocketClient) readMessages(pinged func(), handle func(message io.Reader) error) error {
	// The default handler has a deadline, whose expiry would break the connection to a slow reader.
	c.conn.SetPingHandler(func(data string) error {
		_ = c.conn.WriteControl(websocket.PongMessage, []byte(data), time.Time{}) // fails after CloseWrite, which must not end the reads
		pinged()
		return nil
	})
	for {
		_, message, err := c.conn.NextReader()
		if _, closed := errors.AsType[*websocket.CloseError](err); closed {
			return nil
		}
		if err != nil {
			return err
		}
		if err := handle(message); err != nil {
			return fmt.Errorf("reading a message: %w", err)
		}
	}
}

// CloseWrite sends the close frame, without which the client reports an error.
func (c webSocketClient) CloseWrite() error {
	return c.conn.WriteControl(websocket.CloseMessage, websocket.FormatCloseMessage(websocket.CloseNormalClosure, ""), time.Time{})
}

func (c webSocketClient) Close() error { return c.conn.Close() }
