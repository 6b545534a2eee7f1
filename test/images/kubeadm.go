// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package images

import (
	"context"
	"fmt"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
)

// KubeadmVersion returns the Kubernetes version of the kubeadm in the directory parts.
func KubeadmVersion(ctx context.Context, parts string) (string, error) {
	out, err := exec.CommandContext(ctx, filepath.Join(parts, "kubeadm"), "version", "--output=short").Output()
	if err != nil {
		return "", fmt.Errorf("reading kubeadm's version: %w; run go run -C tools ./cmd/parts build e2e-long", err)
	}
	return strings.TrimSpace(string(out)), nil
}

// Kubeadm returns images of the named parts, such as etcd or kube-proxy, under the names that kubeadm uses.
func Kubeadm(ctx context.Context, parts string, programs ...string) ([]Image, error) {
	version, err := KubeadmVersion(ctx, parts)
	if err != nil {
		return nil, err
	}
	out, err := exec.CommandContext(ctx, filepath.Join(parts, "kubeadm"), "config", "images", "list", "--kubernetes-version", version).Output()
	if err != nil {
		return nil, fmt.Errorf("listing kubeadm's images: %w", err)
	}
	names := map[string]string{}
	for name := range strings.FieldsSeq(string(out)) {
		program, _, _ := strings.Cut(path.Base(name), ":")
		names[program] = name
	}
	var all []Image
	for _, program := range programs {
		layer := Layer{{Path: "/usr/local/bin/" + program, Source: filepath.Join(parts, program)}}
		if program == "kube-proxy" {
			layer = append(layer, File{Path: "/etc/protocols", Mode: 0o644, Data: "icmp 1\ntcp 6\nudp 17\nsctp 132\n"})
			if layer, err = withProgram(ctx, layer, File{Path: "/usr/sbin/nft", Source: "/usr/sbin/nft"}); err != nil {
				return nil, err
			}
		}
		// The variables save CPU time, as for the testbed's own control plane.
		settings := Settings{Env: []string{defaultPath, "GOGC=400", "GOMAXPROCS=1"}}
		all = append(all, Image{Names: []string{names[program]}, Layers: []Layer{layer}, Settings: settings})
	}
	return all, nil
}
