// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package stdio

import (
	"fmt"
	"io"
	"net"

	"github.com/tombolo-dev/tombolo/internal/link/sshdial"
	"github.com/tombolo-dev/tombolo/internal/util/inbox"
)

// Listen writes the greeting with this binary's version to out, and returns a listener whose only connection reads from in and writes to
// out. ended is called once, when that connection is closed.
func Listen(in io.Reader, out io.Writer, version string, ended func()) (net.Listener, error) {
	in, err := interruptible(in)
	if err != nil {
		return nil, err
	}
	out, err = interruptible(out)
	if err != nil {
		return nil, err
	}
	if _, err := io.WriteString(out, sshdial.Greeting(version)); err != nil {
		return nil, fmt.Errorf("sending the greeting to the node: %w", err)
	}
	listener := inbox.New(addr{})
	go listener.Deliver(&conn{in: in, out: out, onClose: ended})
	return listener, nil
}
