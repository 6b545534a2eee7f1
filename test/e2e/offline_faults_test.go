// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"

	hoststatus "github.com/tombolo-dev/tombolo/internal/hostd/status"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestOfflineHostWithFaults has one outage, in which the host process restarts with a stricter policy and a torn entry, and the
// node process restarts without the API server.
func TestOfflineHostWithFaults(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	s := require(t).newSite("beacon")
	policy, key := filepath.Join(t.TempDir(), "policy.yaml"), filepath.Join(t.TempDir(), "key")
	manifests := t.TempDir()
	allow := func(capabilities string) {
		must(t, os.WriteFile(policy, fmt.Appendf(nil, "{apiVersion: tombolo.dev/v1alpha1, kind: HostPolicy, allow: {hostPaths: [{path: %q}], capabilities: [%s]}}",
			filepath.Join(s.env.cluster.StateDir(), "hosts", s.name, "marks"), capabilities), 0o600))
	}
	allow("NET_ADMIN")
	must(t, os.WriteFile(key, []byte(rand.Text()+rand.Text()), 0o600))
	s.hostArgs = []string{"--offline-max=1h", "--offline-key-file", key, "--policy", policy}
	// With --cluster-id, a node process that starts without the API server still calls the host.
	s.nodeArgs = []string{"--offline", "--offline-persist-secrets", "--cluster-id=beacon", "--pod-manifest-path", manifests}
	s.startFor(t)
	k := on(t, s)
	createOfflineSecret(k)
	app := k.create(k.pod("app", exitsOnRequest("app", 7), everlasting, volumes(map[string]v1.VolumeSource{"credentials": tokenVolume("credentials")})))
	denied := k.create(k.pod("denied", exitsOnRequest("denied", 3), everlasting, func(p *v1.Pod) {
		p.Spec.Containers[0].SecurityContext = &v1.SecurityContext{Capabilities: &v1.Capabilities{Add: []v1.Capability{"NET_ADMIN"}}}
	}))
	hog := k.create(k.pod("hog", `echo x >> /marks/hog; until [ -e /marks/fill ]; do sleep 0.5; done; dd if=/dev/zero of=/cache/hog bs=1M count=8; exec sleep 1d`,
		everlasting, sized("cache", "1Mi", v1.StorageMediumDefault)))
	torn := k.hold(k.create(k.pod("torn", "exec sleep 1d", everlasting)))
	manifest, err := json.Marshal(k.pod("static", exitsOnRequest("static", 5), func(p *v1.Pod) { p.APIVersion, p.Kind = "v1", "Pod" }))
	must(t, err)
	must(t, os.WriteFile(filepath.Join(manifests, "static.json"), manifest, 0o644))
	static := awaitMirror(k, "static", "")
	awaitCheckpoint(k, app, denied, hog, torn.pod)

	oldToken := k.kubectl("exec", app.Name, "--", "cat", "/credentials/token")
	api, kubeconfig := gateAPI(k)
	s.nodeCommand = append(s.nodeCommand, "--kubeconfig", kubeconfig)
	s.killNode(t)
	s.restartNode(t)
	var token string
	eventually(t, usual, "the new node process writes its token", func() (err error) {
		if token, err = k.tryKubectl(nil, "exec", app.Name, "--", "cat", "/credentials/token"); err == nil && token == oldToken {
			err = errNotYet
		}
		return err
	})
	awaitInMemory(k, token)
	must(t, s.host.Disconnect(t.Context()))
	if secrets, _ := filepath.Glob(filepath.Join(s.rootDir(), "offline", "entries", "secret-*")); len(secrets) != 1 {
		t.Errorf("want one persisted Secret, got %v", secrets)
	}
	requireNotOnDisk(k, oldToken)
	requireNotOnDisk(k, token)

	must(t, s.hostProc.Kill())
	must(t, os.Truncate(checkpointFile(s, torn.pod), 200))
	allow("")
	must(t, s.startHost())
	awaitLog(t, s.hostProc, logTakeover)
	awaitLog(t, s.hostProc, string(torn.pod.UID)+"/plugins/checkpoint is damaged")
	for _, mark := range []string{"app-exit", "static-exit", "denied-exit", "fill"} {
		k.put(mark)
	}
	k.awaitLines("app", 2)
	k.awaitLines("static", 2)
	awaitLog(t, s.hostProc, "host policy does not allow capability NET_ADMIN")
	eventually(t, usual, "the evicted pod leaves the checkpoint", func() error {
		if _, err := os.Stat(checkpointFile(s, hog)); !errors.Is(err, fs.ErrNotExist) {
			return errNotYet
		}
		return nil
	})
	// From here on, only the journal's files record the eviction.
	must(t, s.hostProc.Kill())
	must(t, s.startHost())
	awaitLogTimes(t, s.hostProc, logTakeover, 2)

	api.set(true)
	s.killNode(t)
	must(t, s.host.Reconnect(t.Context()))
	s.restartNode(t)
	awaitLog(t, s.nodeProc, "the host has run the pods offline")
	k.put("app-exit")
	k.awaitLines("app", 3)
	if log := s.hostLog(t); strings.Contains(log, "Stopped the offline engine") {
		t.Error("a node process without the API server stopped the offline engine")
	}
	requireNotOnDisk(k, token)

	api.set(false)
	awaitHandBack(k, 1)
	awaitRestarts(k, app, "main", 2, 7)
	awaitRestarts(k, static.mirror, "main", 1, 5)
	if status := k.awaitPhase(hog, v1.PodFailed).Status; status.Reason != "Evicted" || !strings.Contains(status.Message, `EmptyDir volume "cache"`) {
		t.Errorf("the evicted pod has reason %q and message %q", status.Reason, status.Message)
	}
	k.awaitEvent(denied, "Failed", "host policy does not allow capability NET_ADMIN")
	awaitCheckpoint(k, torn.pod)
	awaitRunning(k, torn.pod, 1)
	k.requireUnchanged(torn)
	requireRuns(k, map[string]int{"app": 3, "static": 2, "denied": 1, "hog": 1})
}

// TestOfflineCheckpointIsErased ends offline operation in each possible way, on a joined host with a reverse link.
func TestOfflineCheckpointIsErased(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	s := require(t).newSite("cay")
	s.reverse, s.joins, s.bootstrap = true, true, true
	// The host's certificate must outlast the outages, during which the host cannot renew it.
	s.hostArgs, s.nodeArgs = []string{"--offline-max=1m"}, []string{"--offline", "--join-validity=24h"}
	s.startFor(t)
	k := on(t, s)
	createOfflineSecret(k)
	held := k.hold(k.create(k.pod("steady", "exec sleep 1d", everlasting, volumes(map[string]v1.VolumeSource{"credentials": tokenVolume("credentials")}))))
	crash := k.create(k.pod("crash", exitsOnRequest("crash", 7), everlasting, func(p *v1.Pod) {
		p.Spec.Containers[0].EnvFrom = []v1.EnvFromSource{{SecretRef: &v1.SecretEnvSource{LocalObjectReference: v1.LocalObjectReference{Name: "credentials"}}}}
	}))
	step := func(name string, test func(k *tester)) {
		if !t.Run(name, func(t *testing.T) {
			k := k.part(t)
			awaitCheckpoint(k, held.pod, crash)
			awaitInMemory(k, offlineSecretBase64)
			test(k)
			awaitCheckpoint(k, held.pod, crash)
			awaitRunning(k, held.pod, 1)
			k.requireUnchanged(held)
			eventually(t, usual, "the kubelet API serves with its issued certificate", func() error {
				approveServing(t, s)
				_, err := k.tryKubectl(nil, "logs", held.pod.Name)
				return err
			})
		}) {
			t.FailNow()
		}
	}
	step("expiry with a full disk", func(k *tester) {
		journal := filepath.Join(s.rootDir(), "offline", "journal")
		_, err := s.host.Exec(k.Context(), "sh", "-ec", `mkdir -p "$1"; mount -t tmpfs -o nr_inodes=1 full "$1"`, "sh", journal)
		must(k.T, err)
		must(k.T, s.host.Disconnect(k.Context()))
		awaitLog(k.T, s.hostProc, logTakeover)
		k.put("crash-exit")
		k.awaitLines("crash", 2)
		awaitLog(k.T, s.hostProc, "no space left on device")
		awaitErased(k, "longer than --offline-max", held.pod, crash)
		must(k.T, s.host.Reconnect(k.Context()))
		awaitHandBack(k, 1)
		awaitRestarts(k, crash, "main", 1, 7)
		_, err = s.host.Exec(k.Context(), "umount", journal)
		must(k.T, err)
	})
	step("clear", func(k *tester) {
		must(k.T, s.host.Disconnect(k.Context()))
		must(k.T, s.hostProc.Kill())
		// A reboot loses the tmpfs, and with it a Secret that is not persisted.
		_, err := s.host.Exec(k.Context(), "umount", filepath.Join(s.rootDir(), "offline", "memory"))
		must(k.T, err)
		s.hostArgs = []string{"--offline-max=1h"}
		must(k.T, s.startHost())
		awaitLogTimes(k.T, s.hostProc, logTakeover, 2)
		requireOfflineStatus(k, map[string]int64{held.pod.Name: 0, crash.Name: 1})
		k.put("crash-exit")
		awaitLog(k.T, s.hostProc, `CreateContainerConfigError: secret \"credentials\" is not available while the host is offline`)
		runHostCommand(k, "offline", "clear")
		awaitErased(k, "offline clear", held.pod)
		requireRuns(k, map[string]int{"crash": 2})
		must(k.T, s.host.Reconnect(k.Context()))
		awaitHandBack(k, 2)
		awaitRestarts(k, crash, "main", 2, 7)
	})
	step("node without --offline", func(k *tester) {
		offline := s.nodeCommand
		s.killNode(k.T)
		s.nodeCommand = slices.DeleteFunc(slices.Clone(offline), func(arg string) bool { return arg == "--offline" })
		s.restartNode(k.T)
		awaitErased(k, "the node runs without --offline", held.pod, crash)
		s.killNode(k.T)
		s.nodeCommand = offline
		s.restartNode(k.T)
	})
	step("revocation", func(k *tester) {
		_, err := runTokenCommand(k.Context(), s, "revoke")
		must(k.T, err)
		awaitErased(k, "revoked", held.pod, crash)
		must(k.T, runJoinCommand(k.Context(), s))
	})
}

// runHostCommand runs a subcommand of tombolo host on the host, and returns its output.
func runHostCommand(k *tester, args ...string) string {
	k.Helper()
	out, err := k.host.Exec(k.Context(), k.env.binary, slices.Concat([]string{"host"}, args, []string{"--root", k.rootDir()})...)
	must(k.T, err)
	return out
}

// requireOfflineStatus checks that tombolo host status shows a running offline engine, and these running pods with their restarts.
func requireOfflineStatus(k *tester, restarts map[string]int64) {
	k.Helper()
	out := runHostCommand(k, "status", "--containerd", k.host.ContainerdSocket(), "-o", "json")
	var status hoststatus.Status
	must(k.T, json.Unmarshal([]byte(out), &status))
	running := map[string]int64{}
	for _, pod := range status.Pods {
		if pod.State == hoststatus.Running && pod.InCheckpoint {
			running[pod.Name] = pod.Restarts
		}
	}
	if status.Link.State != hoststatus.LinkDisconnected || status.Link.OfflineSeconds == nil || status.OfflineEngine.State != hoststatus.EngineRunning ||
		!status.Checkpoint.Exists || !maps.Equal(running, restarts) || len(status.Warnings) > 0 {
		k.Errorf("want a disconnected host with a running offline engine and the restarts %v, got %s", restarts, out)
	}
}

// awaitErased waits until the host has erased its checkpoint for that reason, and checks that the pods still run.
func awaitErased(k *tester, reason string, pods ...*v1.Pod) {
	k.Helper()
	eventually(k.T, usual, "the host logs that it erases the checkpoint", func() error {
		for line := range strings.Lines(k.hostLog(k.T)) {
			if strings.Contains(line, "Erasing the offline checkpoint") && strings.Contains(line, reason) {
				return nil
			}
		}
		return fmt.Errorf("no line has the reason %q", reason)
	})
	dir := filepath.Join(k.rootDir(), "offline")
	eventually(k.T, usual, "the checkpoint is erased", func() error {
		for _, pod := range pods {
			if _, err := os.Stat(checkpointFile(k.site, pod)); !errors.Is(err, fs.ErrNotExist) {
				return fmt.Errorf("pod %s has an entry", pod.Name)
			}
		}
		files, err := k.host.Exec(k.Context(), "find", filepath.Join(dir, "entries"), filepath.Join(dir, "memory"), "-type", "f")
		if err == nil && files != "" {
			err = fmt.Errorf("these files remain:\n%s", files)
		}
		return err
	})
	for _, pod := range pods {
		awaitRunning(k, pod, 1)
	}
}
