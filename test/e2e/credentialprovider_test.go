// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const credentialProviderConfig = `apiVersion: kubelet.config.k8s.io/v1
kind: CredentialProviderConfig
providers:
- name: test-provider
  apiVersion: credentialprovider.kubelet.k8s.io/v1
  matchImages: ["127.0.0.*:5998"]
  defaultCacheDuration: 1h
`

// credentialProviderScript fails for the repository "denied" after printing the password, which the host must redact.
const credentialProviderScript = `#!/bin/sh
request=$(cat)
echo "$request" >> "$0.requests"
echo '{"apiVersion":"credentialprovider.kubelet.k8s.io/v1","kind":"CredentialProviderResponse","cacheKeyType":"Image",
  "auth":{"` + privateRegistry + `":{"username":"` + privateUser + `","password":"` + privatePassword + `"}}}'
case $request in */denied*) echo "no role for ` + privatePassword + `" >&2; exit 7;; esac
`

// startWithCredentialProvider starts a site whose host has the test plugin. It returns the file that lists the plugin's requests.
func startWithCredentialProvider(t *testing.T, s *site) (requests string) {
	t.Helper()
	dir := filepath.Join(s.env.cluster.StateDir(), s.name+"-provider")
	config, plugin := filepath.Join(dir, "config.yaml"), filepath.Join(dir, "test-provider")
	must(t, os.MkdirAll(dir, 0o755))
	must(t, os.WriteFile(config, []byte(credentialProviderConfig), 0o644))
	must(t, os.WriteFile(plugin, []byte(credentialProviderScript), 0o755))
	flags := []string{"--image-credential-provider-config", config, "--image-credential-provider-bin-dir", dir}
	s.hostArgs, s.hostWrapper = flags, unitCapabilities(t)
	s.closeAfter(t)
	must(t, s.startMachine(t.Context()))
	if s.hostProc == nil {
		s.nodeCommand = append(s.nodeCommand, flags...)
	}
	must(t, s.startNode())
	must(t, s.awaitReady(t.Context()))
	return plugin + ".requests"
}

// TestCredentialProvider runs tombolo host with the capabilities of its systemd unit.
func TestCredentialProvider(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"tls", "ssh", "reverse", "unix"} {
		t.Run(kind, func(t *testing.T) {
			if kind != "tls" {
				testbed.Long(t)
			}
			t.Parallel()
			s := require(t).newSite("creds-" + kind)
			must(t, s.reachBy(kind))
			requests := startWithCredentialProvider(t, s)
			testCredentialProvider(on(t, s), requests)
		})
	}
}

func testCredentialProvider(k *tester, requests string) {
	startPrivateRegistry(k)
	applyPullSecret(k, "wrong", "high tide")
	create := func(name, image string, policy v1.PullPolicy, secrets ...v1.LocalObjectReference) *v1.Pod {
		return k.create(k.pod(name, `sleep 1d`, func(p *v1.Pod) {
			p.Spec.Containers[0].Image, p.Spec.Containers[0].ImagePullPolicy = privateRegistry+"/"+image, policy
			p.Spec.ImagePullSecrets = secrets
		}))
	}
	denied := create("denied", "denied", v1.PullAlways)
	k.awaitPodReady(create("wrong-secret", images.Busybox, v1.PullIfNotPresent, v1.LocalObjectReference{Name: "wrong"}))
	present, plain := create("present", images.Busybox, v1.PullNever), create("no-secret", images.Busybox, v1.PullAlways)
	k.awaitPodReady(present)
	k.awaitPodReady(plain)
	k.awaitEvent(denied, "Failed", `credential provider "test-provider" failed: exit status 7; stderr: no role for [redacted]`)

	seen, err := os.ReadFile(requests)
	must(k.T, err)
	repository, _, _ := strings.Cut(images.Busybox, ":")
	if n := strings.Count(string(seen), fmt.Sprintf(`"image":"%s/%s"`, privateRegistry, repository)); n != 1 {
		k.Errorf("the plugin ran %d times for two pulls, want 1:\n%s", n, seen)
	}
	outputs := map[string]string{"the API": k.kubectl("get", "pods,events", "-o", "json")}
	for _, process := range []*testbed.Process{k.nodeProc, k.hostProc} {
		if process != nil {
			log, err := os.ReadFile(process.LogFile())
			must(k.T, err)
			outputs[process.LogFile()] = string(log)
		}
	}
	for name, text := range outputs {
		if strings.Contains(text, privatePassword) {
			k.Errorf("%s contains the password", name)
		}
	}
}
