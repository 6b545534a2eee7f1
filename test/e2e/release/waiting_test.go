// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package release

import (
	"os"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testapp"
	"github.com/tombolo-dev/tombolo/test/framework/testnet"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/registry"
)

// createInputs makes the registry private, and creates the objects for withSettings and withPullSecret.
func createInputs(site *testapp.Site) {
	site.Helper()
	const password = "slack water"
	site.Registry.SetPassword(password)
	site.Kubectl("create", "secret", "docker-registry", "registry",
		"--docker-server", site.Registry.Address, "--docker-username", registry.User, "--docker-password", password)
	site.Kubectl("create", "configmap", "settings", "--from-literal=color=red")
}

// withSettings mounts the ConfigMap "settings" at /settings.
func withSettings(pod *v1.Pod) {
	source := &v1.ConfigMapVolumeSource{Name: "settings"}
	framework.WithVolumes(map[string]v1.VolumeSource{"settings": {ConfigMap: source}})(pod)
}

func withPullSecret(pod *v1.Pod) {
	pod.Spec.ImagePullSecrets = []v1.LocalObjectReference{{Name: "registry"}}
}

func restartNodeProcess(site *testapp.Site) {
	site.Helper()
	site.KillNodeProcess(site.T)
	site.RestartNodeProcess(site.T)
}

func restartHostProcess(site *testapp.Site) {
	site.Helper()
	site.KillHostProcess(site.T)
	framework.Must(site.T, site.StartHostProcess())
}

// TestWaitingPodIsManaged checks that a pod beyond its grace period is restarted, probed and updated while it waits for a private image.
func TestWaitingPodIsManaged(t *testing.T) {
	site := startSite(t)
	createInputs(site)
	liveness := framework.WithLivenessProbe(framework.TolerantProbe(framework.ExecHandler("! rm /marks/unhealthy")))
	r := release{App: site.Start(testapp.DaemonSet, "app", withSettings, withPullSecret, liveness), image: site.Publish("app:2")}
	r.SetImage(r.image.Name)
	requireWaitForDownload(r)
	restartNodeProcess(site)

	r.Crash()
	framework.AwaitRestarts(site.Fixture, r.Old, "main", 1, 1)
	site.Kubectl("patch", "configmap", "settings", "--patch", `{"data": {"color": "green"}}`)
	testnet.AwaitExec(site.Fixture, r.Old, "green", "cat", "/settings/color")
	r.RequireUntouched()

	site.PutMark("unhealthy")
	framework.AwaitRestarts(site.Fixture, r.Old, "main", 2, 0)
	framework.Must(t, os.Remove(site.MarkPath(r.Mark("hooks")))) // the probe's restart has run the hook
	r.AwaitWaiting()

	r.image.Release()
	r.AwaitReplaced(r.image.Name)
}

// TestTerminationAfterTheWait checks that a pod gets its whole grace period and one hook, although both processes restart meanwhile.
func TestTerminationAfterTheWait(t *testing.T) {
	const grace = 40 * time.Second
	site := startSite(t)
	r := release{App: site.Start(testapp.StatefulSet, "app", framework.WithGracePeriod(int64(grace.Seconds()))), image: site.Publish("app:2")}
	site.PutMark(r.Mark("stubborn"))
	r.SetImage(r.image.Name)
	requireWaitForDownload(r)

	r.image.Release()
	site.AwaitMark(r.Mark("hooks"))
	r.AwaitWaitEnded()
	site.AwaitEvent(r.Old, "WaitForImagesEnded", "")
	// A node that decided again would wait for this image.
	next := site.Publish("app:3")
	r.SetImage(next.Name)
	began := site.MarkTime(r.Mark("hooks"))
	poll.Until(t, framework.Timeout, "half of the grace period", func() bool { return time.Since(began) > grace/2 })
	restartNodeProcess(site)
	restartHostProcess(site)
	longest := time.Since(began) + grace + maxPause // the new node process may grant the period again

	site.AwaitPodGone(r.Old, framework.Timeout)
	lasted := site.MarkTime(r.Mark("beats")).Sub(began)
	t.Logf("the container ran for %s after its hook", lasted)
	// The hook and the last heartbeat lie within the grace period.
	if lasted < grace-3*time.Second || lasted > longest {
		t.Errorf("want at least its grace period of %s, and at most %s", grace, longest)
	}
	next.Release()
	r.AwaitReplaced(next.Name)
}

// TestAPIOutageKeepsTheWait checks that an image's arrival does not stop a pod that its controller cannot replace.
func TestAPIOutageKeepsTheWait(t *testing.T) {
	site := startSite(t)
	gate, kubeconfig := framework.StartAPIGate(site.Fixture)
	testnet.RunNode(site.Fixture, "--kubeconfig", kubeconfig)
	r := release{App: site.Start(testapp.Deployment, "app"), image: site.Publish("app:2")}
	reachWaiting(r)

	gate.SetClosed(true)
	r.image.Release()
	site.AwaitNodeLog(t, "Successfully pulled image")
	site.AwaitNodeLog(t, "Failed to read the controller of a deleted pod")
	r.Crash()
	r.RequireUntouched()

	gate.SetClosed(false)
	r.AwaitReplaced(r.image.Name)
}
