// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"

	"google.golang.org/grpc"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/test/fakecri"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// serveRuntime serves a fake runtime at the host's containerd socket until stop is called.
func serveRuntime(ctx context.Context, h *testbed.Host, binary string) (stop func(), err error) {
	// The last directory is the fake's image filesystem.
	if _, err := h.Exec(ctx, "mkdir", "-p", h.CNIConfDir(), h.CNIBinDir(), "/var/lib/containerd"); err != nil {
		return nil, err
	}
	// Each host would otherwise install its own copy of the binary as the CNI plugin.
	if err := os.Symlink(binary, filepath.Join(h.CNIBinDir(), "tombolo")); err != nil {
		return nil, err
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "unix", h.ContainerdSocket())
	if err != nil {
		return nil, err
	}
	server := fakecri.New(fakecri.Options{}).Server(grpc.ChainUnaryInterceptor(reportCNI(h.CNIConfDir(), h.CNIBinDir())))
	go func() { _ = server.Serve(listener) }() // returns when the server stops
	return server.Stop, nil
}

// reportCNI adds containerd's CNI status to the fake's, so that the host sets up the pod network and the cluster network.
func reportCNI(confDir, binDir string) grpc.UnaryServerInterceptor {
	config := fmt.Sprintf(`{"cni": {"confDir": %q, "binDirs": [%q]}}`, confDir, binDir)
	return func(ctx context.Context, request any, _ *grpc.UnaryServerInfo, handler grpc.UnaryHandler) (any, error) {
		response, err := handler(ctx, request)
		if status, ok := response.(*runtimeapi.StatusResponse); ok {
			status.Info = map[string]string{"config": config}
			networks, _ := filepath.Glob(filepath.Join(confDir, "*.conflist")) // the pattern is valid
			for _, condition := range status.GetStatus().GetConditions() {
				if condition.GetType() == runtimeapi.NetworkReady {
					condition.Status = len(networks) > 0
				}
			}
		}
		return response, err
	}
}
