// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kind

import (
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/test/images"
)

const (
	// These names are also in testdata.
	nodeImage = "localhost/tombolo-kind-node:test"
	dnsImage  = "registry.example.com/coredns:test"

	// ownAddress is where the containers reach the test, in the network namespace of isolate.sh.
	ownAddress = "192.0.2.1"
)

// buildNodeImage imports the node image into the engine, and returns the file with kind's configuration for it.
func buildNodeImage(t *testing.T, engine string) string {
	t.Helper()
	output(t, "./node-image.sh", engine, nodeImage, serveImages(t), images.Pause)
	config := filepath.Join(t.TempDir(), "cluster.yaml")
	must(t, os.WriteFile(config, []byte(output(t, "cat", "../demo/kind/cluster.yaml", "testdata/cluster.yaml")), 0o644))
	return config
}

// serveImages starts a registry mirror with the images of the control plane and of the demo's pods, and returns its URL.
func serveImages(t *testing.T) string {
	t.Helper()
	kubeadm, err := exec.LookPath("kubeadm")
	must(t, err)
	parts := filepath.Dir(kubeadm)
	all, err := images.Kubeadm(t.Context(), parts, "etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy")
	must(t, err)
	busybox, err := exec.LookPath("busybox")
	must(t, err)
	applets := strings.Fields(output(t, busybox, "--list-full"))
	all = append(all, images.Standard(images.Programs{Parts: parts, Busybox: busybox, Applets: applets})...)
	coredns := images.Layer{{Path: "/coredns", Source: filepath.Join(parts, "coredns")}}
	all = append(all, images.Image{Names: []string{dnsImage}, Layers: []images.Layer{coredns}})

	archive := filepath.Join(t.TempDir(), "images.tar")
	must(t, images.WriteFile(archive, all...))
	registry, err := images.OpenRegistry(archive)
	must(t, err)
	t.Cleanup(func() { must(t, registry.Close()) })
	listener, err := net.Listen("tcp", ownAddress+":0")
	must(t, err)
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: registry}}
	server.Start()
	t.Cleanup(server.Close)
	return server.URL
}
