// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package timing

import (
	"context"
	"io"
	"net"
	"os"
	"time"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
)

const (
	// hangingRegistryVariable makes the test binary a registry that accepts connections on the port in the variable and never responds. The runtime
	// speaks plain HTTP to a registry on its own loopback, so the binary has to run on the host.
	hangingRegistryVariable = "TOMBOLO_E2E_DEAF_REGISTRY"
	hangingRegistryPort     = "5999"
)

// startHangingRegistry starts such a registry on the host of the test's node.
func startHangingRegistry(f *framework.Fixture) {
	f.Helper()
	self, err := os.Executable()
	framework.Must(f.T, err)
	cmd := f.Host.Command(context.Background(), self)
	cmd.Env = append(cmd.Env, hangingRegistryVariable+"="+hangingRegistryPort)
	p, err := f.Host.Run(f.Namespace+"-deaf-registry", cmd)
	framework.Must(f.T, err)
	f.Cleanup(func() {
		if err := p.Kill(); err != nil {
			f.Error(err)
		}
	})
	poll.Eventually(f.T, framework.Timeout, "the deaf registry listens", func() error {
		_, err := f.Host.Exec(f.Context(), "sh", "-c", "grep -qi ':176F ' /proc/self/net/tcp") // 5999
		return err
	})
}

// serveHangingRegistry runs the registry until the process exits.
func serveHangingRegistry(port string) {
	l, err := (&net.ListenConfig{}).Listen(context.Background(), "tcp", net.JoinHostPort("127.0.0.1", port))
	if err != nil {
		panic(err)
	}
	for {
		c, err := l.Accept()
		if err != nil {
			time.Sleep(time.Second)
			continue
		}
		go func() { _, _ = io.Copy(io.Discard, c) }()
	}
}
