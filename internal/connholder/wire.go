// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package connholder

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// will is what this process tells its heir, in one packet.
type will struct {
	Call uint64
	// Over says that the call has ended. Else the connection comes with the packet, and after it the file for the answer, if there is one.
	Over bool
	// Until is when the call ends at the latest, in nanoseconds since 1970; zero is never.
	Until int64
}

// mostFiles is how many files come with a packet.
const mostFiles = 2

func (w will) until() time.Time {
	if w.Until == 0 {
		return time.Time{}
	}
	return time.Unix(0, w.Until)
}

// send never waits: an heir that does not read must not hold up a call.
func (w will) send(socket int, fds ...int) error {
	var packet bytes.Buffer
	if err := binary.Write(&packet, binary.BigEndian, w); err != nil {
		return err
	}
	var rights []byte
	if len(fds) > 0 {
		rights = unix.UnixRights(fds...)
	}
	return unix.Sendmsg(socket, packet.Bytes(), rights, nil, unix.MSG_DONTWAIT|unix.MSG_NOSIGNAL)
}

// receive waits for the next packet. It is io.EOF when the other end is gone.
func receive(socket int) (w will, files []*os.File, err error) {
	packet, rights := make([]byte, binary.Size(w)), make([]byte, unix.CmsgSpace(mostFiles*4))
	var n, m int
	for {
		n, m, _, _, err = unix.Recvmsg(socket, packet, rights, unix.MSG_CMSG_CLOEXEC)
		if !errors.Is(err, unix.EINTR) {
			break
		}
	}
	if err != nil {
		return w, nil, err
	}
	if n == 0 {
		return w, nil, io.EOF
	}
	messages, err := unix.ParseSocketControlMessage(rights[:m])
	if err != nil {
		return w, nil, err
	}
	for i := range messages {
		fds, err := unix.ParseUnixRights(&messages[i])
		if err != nil {
			return w, nil, err
		}
		for _, fd := range fds {
			files = append(files, os.NewFile(uintptr(fd), "inherited"))
		}
	}
	return w, files, binary.Read(bytes.NewReader(packet[:n]), binary.BigEndian, &w)
}
