// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"os/exec"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"
)

// minKindVersion is the first kind whose default node image has Kubernetes 1.33, which the chart requires.
const minKindVersion = "0.28"

var installPages = map[string]string{
	"kind":    "https://kind.sigs.k8s.io/docs/user/quick-start/",
	"kubectl": "https://kubernetes.io/docs/tasks/tools/",
	"helm":    "https://helm.sh/docs/intro/install/",
	docker:    "https://docs.docker.com/get-docker/",
	podman:    "https://podman.io/docs/installation",
}

// checkTools reports each missing tool in one sentence.
func checkTools(tools ...string) error {
	var missing []error
	for _, tool := range tools {
		if _, err := exec.LookPath(tool); err != nil {
			missing = append(missing, fmt.Errorf("%s is not on the PATH: install it from %s", tool, installPages[tool]))
		}
	}
	return errors.Join(missing...)
}

// checkKindVersion accepts a version that it cannot parse, such as that of a custom build.
func (d *demo) checkKindVersion(ctx context.Context) error {
	text, err := d.shell.Output(ctx, "kind version")
	if err != nil {
		return err
	}
	found, _ := version.ParseGeneric(strings.TrimPrefix(strings.TrimSpace(text), "kind "))
	if found != nil && found.LessThan(version.MustParseGeneric(minKindVersion)) {
		return fmt.Errorf("kind has the version %s, but the demo needs %s or later: upgrade it from %s", found, minKindVersion, installPages["kind"])
	}
	return nil
}

// checkProxies rejects a proxy on loopback. kind passes it to the node, whose image pulls then fail:
// https://github.com/kubernetes-sigs/kind/issues/1459
func checkProxies() error {
	for _, name := range []string{"HTTPS_PROXY", "https_proxy"} {
		value := os.Getenv(name)
		if !strings.Contains(value, "://") {
			value = "http://" + value
		}
		proxy, err := url.Parse(value)
		if err == nil && (proxy.Hostname() == "localhost" || net.ParseIP(proxy.Hostname()).IsLoopback()) {
			return fmt.Errorf("%s names a proxy on loopback, which containers cannot reach: set it to another address, or unset it", name)
		}
	}
	return nil
}
