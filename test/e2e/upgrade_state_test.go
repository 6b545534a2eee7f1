// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"crypto/rand"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	v1 "k8s.io/api/core/v1"

	hoststatus "github.com/tombolo-dev/tombolo/internal/hostd/status"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// requireCheckpoint checks that tombolo host status of a binary reads the checkpoint without a warning, and finds the pods in it.
func requireCheckpoint(k *tester, binary string, pods ...*v1.Pod) {
	k.Helper()
	out, err := k.host.Exec(k.Context(), binary, "host", "status", "--root", k.rootDir(), "--containerd", k.host.ContainerdSocket(), "-o", "json")
	must(k.T, err)
	var status hoststatus.Status
	must(k.T, json.Unmarshal([]byte(out), &status))
	if !status.Checkpoint.Exists || len(status.Warnings) > 0 {
		k.Errorf("%s cannot use the checkpoint: %s", binary, out)
	}
	for _, pod := range pods {
		if !slices.ContainsFunc(status.Pods, func(p hoststatus.Pod) bool { return p.Name == pod.Name && p.InCheckpoint }) {
			k.Errorf("%s does not find pod %s in the checkpoint: %s", binary, pod.Name, out)
		}
	}
}

// skippedState matches the log lines of a process that continues without a part of its stored state.
var skippedState = regexp.MustCompile(`.*(Skipped an entry of the offline checkpoint|Skipped a record of the offline journal|` +
	`Failed to read the offline state|Erasing the offline checkpoint|Found a damaged plugin record).*`)

// requireNothingSkipped checks that no process of the site, of any version, has skipped or erased stored state.
func requireNothingSkipped(t *testing.T, s *site) {
	t.Helper()
	nodeLog, err := os.ReadFile(s.nodeProc.LogFile())
	must(t, err)
	for _, line := range skippedState.FindAllString(string(nodeLog)+s.hostLog(t), 10) {
		t.Errorf("site %s logged: %s", s.name, line)
	}
}

// TestUpgradeWithPlugins lets the last release write a plugin record of each kind. The current version must keep the devices and the
// volume assigned, and release them when their pods are deleted.
func TestUpgradeWithPlugins(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	testUpgradeWithPlugins(t, require(t).newSite("upgrade-plugins"), requireRelease(t, lastRelease))
}

func testUpgradeWithPlugins(t *testing.T, s *site, old string) {
	s.hostBinary, s.nodeBinary = old, old
	s.startFor(t)
	k := on(t, s)
	csi, dra, widgets := startCSIDriver(k), newDRADriver(k), startWidgetPlugin(k, "a", "b")
	dra.register()
	data := csi.provision("data", v1.PersistentVolumeFilesystem)
	writer, claimant, widget := csi.createWriter("writer", "data", everlasting), dra.createPod("claimant", everlasting), widgetPod(k, "widget")
	held := []unchanged{k.hold(csi.pod), k.hold(writer), k.hold(claimant), k.hold(widget)}
	taken := dra.awaitDevice(claimant, 1)
	widgets.awaitStarts(widget.Name, "b")
	awaitListed(k, len(held), 1)
	for _, kind := range []string{"claims", "devices", "extended-resources", "pod-resources", "volumes"} {
		awaitRecords(k, kind, 1)
	}

	for _, step := range []struct {
		name     string
		switchTo func(*testing.T, string)
	}{{"new-host", s.switchHost}, {"new-node", s.switchNode}} {
		step.switchTo(t, s.env.binary)
		// The plugin prefers the device b, so only the record explains a.
		newClaimant, newWidget := dra.createPod(step.name+"-claimant"), widgetPod(k, step.name+"-widget")
		if dra.awaitDevice(newClaimant, 1) == taken {
			t.Errorf("pod %s got %s, which is in use", newClaimant.Name, taken)
		}
		widgets.awaitStarts(newWidget.Name, "a")
		k.remove(newClaimant)
		k.remove(newWidget)
		k.awaitGone(newClaimant, usual)
		k.awaitGone(newWidget, usual)
		dra.awaitPrepared(claimant.Name)
		csi.awaitOnly(data)
		awaitListed(k, len(held), 1)
		for _, pod := range held {
			k.requireUnchanged(pod)
		}
	}

	// A container that exits restarts with what the release assigned.
	for _, mark := range []string{"exit-writer", "exit-claimant", "widget-exit"} {
		k.put(mark)
	}
	dra.awaitDevice(claimant, 2)
	widgets.awaitStarts(widget.Name, "b", "b")
	k.awaitLines(writer.Name, 2)

	// Without the API objects, only the records name what must be released.
	s.killNode(t)
	for _, pod := range []*v1.Pod{writer, claimant, widget} {
		k.forceRemove(pod)
	}
	s.restartNode(t)
	dra.awaitPrepared()
	awaitRecords(k, "devices", 0)
	csi.awaitOnly()
	csi.wantContent(data+"/log", writer.Name, writer.Name)
	requireNothingSkipped(t, s)
}

// TestUpgradeWhileOffline upgrades a host during an outage, so that no node can rewrite the checkpoint or collect the journal of the
// last release before the current offline engine reads them. The host then hands the pods back to a node of each version.
func TestUpgradeWhileOffline(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	testUpgradeOfOfflineHosts(t, require(t), "offline-", requireRelease(t, lastRelease))
}

func testUpgradeOfOfflineHosts(t *testing.T, e *environment, sitePrefix, old string) {
	for name, node := range map[string]string{"released-node": old, "current-node": e.binary} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			key := filepath.Join(t.TempDir(), "key")
			must(t, os.WriteFile(key, []byte(rand.Text()+rand.Text()), 0o600))
			s := e.newSite(sitePrefix + name)
			s.hostBinary, s.nodeBinary = old, old
			s.hostArgs, s.nodeArgs = []string{"--offline-max=1h", "--offline-key-file", key}, []string{"--offline", "--offline-persist-secrets"}
			s.startFor(t)
			testUpgradeWhileOffline(on(t, s), node)
		})
	}
}

func testUpgradeWhileOffline(k *tester, nodeBinary string) {
	createOfflineSecret(k)
	k.kubectl("create", "configmap", "settings", "--from-literal=b=configured")
	app := k.create(k.pod("app", `echo "$a $b" > /marks/env; `+exitsOnRequest("app", 7), everlasting, func(p *v1.Pod) {
		p.Spec.Containers[0].EnvFrom = []v1.EnvFromSource{
			{SecretRef: &v1.SecretEnvSource{LocalObjectReference: v1.LocalObjectReference{Name: "credentials"}}},
			{ConfigMapRef: &v1.ConfigMapEnvSource{LocalObjectReference: v1.LocalObjectReference{Name: "settings"}}},
		}
	}))
	job := k.create(k.pod("job", exitsOnRequest("job", 0), everlasting, restart(v1.RestartPolicyOnFailure)))
	steady := k.hold(k.create(k.pod("steady", waits, everlasting, volumes(map[string]v1.VolumeSource{"credentials": tokenVolume("credentials")}))))
	awaitCheckpoint(k, app, job, steady.pod)
	awaitInMemory(k, k.kubectl("exec", steady.pod.Name, "--", "cat", "/credentials/token"))

	k.killNode(k.T)
	awaitLog(k.T, k.hostProc, logTakeover)
	k.put("app-exit")
	k.put("job-exit")
	k.awaitLines("app", 2)
	awaitRunning(k, job, 0)
	before := awaitRunning(k, app, 1)
	eventually(k.T, usual, "the released offline engine writes its journal", func() error {
		records, err := os.ReadDir(filepath.Join(k.rootDir(), "offline", "journal"))
		if err == nil && len(records) == 0 {
			err = errNotYet
		}
		return err
	})

	k.switchHost(k.T, k.env.binary)
	awaitLogTimes(k.T, k.hostProc, logTakeover, 2)
	requireCheckpoint(k, k.env.binary, app, steady.pod)
	if now := awaitRunning(k, app, 1); now["main"] != before["main"] {
		k.Errorf("the upgrade replaced container %s with %s", before["main"], now["main"])
	}
	must(k.T, os.Remove(k.mark("env")))
	k.put("app-exit")
	k.awaitLines("app", 3)
	if env, err := os.ReadFile(k.mark("env")); err != nil || string(env) != offlineSecret+" configured\n" {
		k.Errorf("the current offline engine started the container with the variables %q: %v", env, err)
	}

	k.nodeBinary = nodeBinary
	k.restartNode(k.T)
	awaitHandBack(k, 1)
	awaitRestarts(k, app, "main", 2, 7)
	k.awaitPhase(job, v1.PodSucceeded)
	awaitRunning(k, steady.pod, 1)
	k.requireUnchanged(steady)
	requireRuns(k, map[string]int{"app": 3, "job": 1})
	requireNothingSkipped(k.T, k.site)
}
