// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/test/bufconn"

	resolvconfengine "github.com/tombolo-dev/tombolo/internal/feature/resolvconf/engine"
	"github.com/tombolo-dev/tombolo/internal/host"
)

// connect returns a connection to a host with or without the service.
func connect(t *testing.T, withService bool) *grpc.ClientConn {
	t.Helper()
	listener, server := bufconn.Listen(1<<16), grpc.NewServer()
	if withService {
		(&Service{}).Register(server)
	}
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(server.Stop)
	conn, err := grpc.NewClient("passthrough:///host", grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return listener.DialContext(ctx) }))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return conn
}

type defaultFacts struct{}

func (defaultFacts) Facts(context.Context) (*host.Facts, error) {
	return &host.Facts{ResolvConf: "nameserver 127.0.0.1\n"}, nil
}

func TestSourceReadsOnlyResolverDirectivesOfRegularFiles(t *testing.T) {
	dir, conn := t.TempDir(), connect(t, true)
	file, large, fifo := filepath.Join(dir, "resolv.conf"), filepath.Join(dir, "large"), filepath.Join(dir, "fifo")
	for _, err := range []error{
		os.WriteFile(file, []byte("# note\npassword=x\n nameserver\t192.0.2.7\r\nsearch a.test\noptions ndots:2"), 0o600),
		os.WriteFile(large, make([]byte, maxFileBytes+1), 0o600), unix.Mkfifo(fifo, 0o600),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	for path, want := range map[string]struct{ content, err string }{
		file:           {content: "nameserver 192.0.2.7\nsearch a.test\noptions ndots:2\n"},
		"":             {},
		os.DevNull:     {},
		file + ".gone": {err: "no such file"},
		"resolv.conf":  {err: "must be absolute"},
		large:          {err: "at most 1 MiB"},
		fifo:           {err: "must be a regular file"},
		dir:            {err: "must be a regular file"},
	} {
		source := resolvconfengine.NewSource(conn, &path)
		content, err := source.Reader()(t.Context())
		if content != want.content || (err == nil) != (want.err == "") || err != nil && !strings.Contains(err.Error(), want.err) {
			t.Errorf("%q: got %q, %v; want %+v", path, content, err, want)
		}
		if facts, err := source.Facts(defaultFacts{}).Facts(t.Context()); err != nil || facts.ResolvConf != want.content {
			t.Errorf("%q: got the facts %+v, %v", path, facts, err)
		}
	}
}

func TestDefaultAndEmptyPathsNeedNoCall(t *testing.T) {
	conn := connect(t, false)
	for _, path := range []*string{nil, new(resolvconfengine.DefaultPath)} {
		if resolvconfengine.NewSource(conn, path).Reader() != nil {
			t.Error("the default path needs the service")
		}
	}
	if _, err := resolvconfengine.NewSource(conn, new("")).Reader()(t.Context()); err != nil {
		t.Errorf("empty path: %v", err)
	}
}
