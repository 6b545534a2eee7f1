// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"io"
	"net"
	"os"
	"time"
)

const (
	// hangingRegistryVariable makes the test binary a registry that accepts connections on the port in the variable and never responds. The runtime
	// speaks plain HTTP to a registry on its own loopback, so the binary has to run on the host.
	hangingRegistryVariable = "TOMBOLO_E2E_DEAF_REGISTRY"
	hangingRegistryPort     = "5999"
)

// startHangingRegistry starts such a registry on the host of the test's site.
func startHangingRegistry(k *tester) {
	k.Helper()
	self, err := os.Executable()
	must(k.T, err)
	cmd := k.host.Command(context.Background(), self)
	cmd.Env = append(cmd.Env, hangingRegistryVariable+"="+hangingRegistryPort)
	p, err := k.host.Run(k.namespace+"-deaf-registry", cmd)
	must(k.T, err)
	k.Cleanup(func() {
		if err := p.Kill(); err != nil {
			k.Error(err)
		}
	})
	eventually(k.T, usual, "the deaf registry listens", func() error {
		_, err := k.host.Exec(k.Context(), "sh", "-c", "grep -qi ':176F ' /proc/self/net/tcp") // 5999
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
