// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package images

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

const dnsTesting = e2eRepository + "glibc-dns-testing:2.1.1"

// Network returns the conformance images with the tools that the suite's network tests run, and the aggregator test's images.
func Network(p Programs) ([]Image, error) {
	all, err := Conformance(p)
	if err != nil {
		return nil, err
	}
	for i, image := range all {
		if name := image.Names[0]; name == Agnhost || name == dnsTesting {
			all[i].Layers = append(slices.Clone(image.Layers), p.Tools)
		}
	}
	server := func(name, path string) Image {
		return Image{
			Names:    []string{name},
			Layers:   []Layer{userland(p), {{Path: path, Source: filepath.Join(p.Parts, filepath.Base(path))}}},
			Settings: Settings{Env: []string{defaultPath}, Entrypoint: []string{path}, WorkingDir: "/"},
		}
	}
	return append(all, server(e2eRepository+"sample-apiserver:1.29.2", "/sample-apiserver"), server("registry.k8s.io/etcd:3.7.0-0", "/usr/local/bin/etcd")), nil
}

type debianTool struct{ command, pkg string }

// findTools returns a layer with this machine's network tools and their shared libraries. The tests use options that busybox lacks.
func findTools(ctx context.Context, set Set, parts string) (Layer, error) {
	var layer Layer
	tools := []debianTool{
		{"curl", "curl"}, {"dig", "bind9-dnsutils"}, {"getent", "libc-bin"}, {"nc.openbsd", "netcat-openbsd"}, {"nslookup", "bind9-dnsutils"},
	}
	if set == ExtendedSet {
		// Debian's busybox has no printenv, and its wget crashes on the option -T.
		tools = append(tools, debianTool{"printenv", "coreutils"}, debianTool{"wget", "wget"})
		layer = Layer{{Path: "/coredns", Source: filepath.Join(parts, "coredns")}}
	}
	for _, tool := range tools {
		path, err := exec.LookPath(tool.command)
		if err != nil {
			return nil, fmt.Errorf("finding a tool for the images: %w; install the package %s", err, tool.pkg)
		}
		layer, err = withProgram(ctx, layer, File{Path: "/usr/local/bin/" + strings.TrimSuffix(tool.command, ".openbsd"), Source: path})
		if err != nil {
			return nil, err
		}
	}
	return layer, nil
}

// withProgram adds a dynamically linked binary and its shared libraries to a layer.
func withProgram(ctx context.Context, layer Layer, program File) (Layer, error) {
	out, err := exec.CommandContext(ctx, "ldd", program.Source).Output()
	if err != nil {
		return nil, fmt.Errorf("listing the libraries of %s: %w", program.Source, err)
	}
	layer = append(layer, program)
	for field := range strings.FieldsSeq(string(out)) {
		if library := (File{Path: field, Source: field}); filepath.IsAbs(field) && !slices.Contains(layer, library) {
			layer = append(layer, library)
		}
	}
	return layer, nil
}
