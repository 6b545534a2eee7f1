// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"net/http"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/cri-streaming/pkg/streaming/remotecommand"
)

// errorStream is the ID of the SPDY stream that carries a command's exit status. client-go's remotecommand, which the API
// server also uses, creates that stream first, and client stream IDs are odd.
const errorStream = 1

// exitStatusWriter forwards the runtime's output to a SPDY client in whole frames and tracks whether it included the exit status.
// Clients treat a connection that closes without a status as success. It is not safe for concurrent use.
type exitStatusWriter struct {
	client io.Writer
	// startsStatus makes the writer send a space as soon as the error stream is open. The status is JSON, which may start with a space. If
	// the rest never arrives, as when this process is killed, the client fails to parse it instead of reporting success.
	startsStatus bool
	// partial buffers an incomplete frame.
	partial []byte
	sent    bool
}

// expectsExitStatus reports whether the negotiated protocol always ends with a status. Exec protocols before v4 send nothing on
// success, and port forwarding has no status.
func expectsExitStatus(response *http.Response) bool {
	return speaksSPDY(response, remotecommand.StreamProtocolV4Name)
}

// Write forwards complete frames and buffers the remainder.
func (v *exitStatusWriter) Write(b []byte) (int, error) {
	v.partial = append(v.partial, b...)
	whole, opened := 0, false
	for rest := v.partial; len(rest) >= spdyHeaderBytes; rest = v.partial[whole:] {
		length := spdyHeaderBytes + int(spdyBodyBytes(rest))
		if len(rest) < length {
			break
		}
		v.sent = v.sent || binary.BigEndian.Uint32(rest) == errorStream && length > spdyHeaderBytes
		opened = opened || spdyAccepts(rest[:length], errorStream)
		whole += length
	}
	if whole == 0 {
		return len(b), nil
	}
	_, err := v.client.Write(v.partial[:whole])
	v.partial = append(v.partial[:0], v.partial[whole:]...)
	if err == nil && opened && v.startsStatus && !v.sent {
		_, err = v.client.Write(spdyDataFrame(errorStream, 0, []byte(" ")))
	}
	return len(b), err
}

// finish sends the client a failure status, with cause if it is non-nil, unless the runtime has already sent a status.
func (v *exitStatusWriter) finish(cause error) error {
	if v.sent {
		return nil
	}
	message := "the connection to the container closed before the command's exit status was received; it may still be running"
	if cause != nil {
		message = fmt.Sprintf("%s: %v", message, cause)
	}
	body, err := json.Marshal(metav1.Status{
		Status: metav1.StatusFailure, Reason: metav1.StatusReasonInternalError, Code: http.StatusInternalServerError, Message: message,
	})
	if err != nil {
		return err
	}
	_, err = v.client.Write(spdyDataFrame(errorStream, spdyFin, body))
	return err
}
