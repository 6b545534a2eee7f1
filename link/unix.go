// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package link

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"syscall"
)

// dialUnix connects to a socket. The kernel also returns ECONNREFUSED for a path that is not a socket, which gets its own error.
func dialUnix(ctx context.Context, path string) (net.Conn, error) {
	conn, err := (&net.Dialer{}).DialContext(ctx, "unix", path)
	if !errors.Is(err, syscall.ECONNREFUSED) {
		return conn, err
	}
	info, statErr := os.Stat(path)
	switch {
	case statErr != nil || info.Mode().Type() == fs.ModeSocket:
		return nil, err
	case info.IsDir():
		return nil, fmt.Errorf("%w: the path is a directory, not a socket%s", ErrUnexpectedPeer, peerHint(SchemeUnix))
	default:
		return nil, fmt.Errorf("%w: the path is a file, not a socket%s", ErrUnexpectedPeer, peerHint(SchemeUnix))
	}
}
