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
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/provider/check"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestKubeletDirectoryIsMappedOnlyWithPlugins also checks the rejection of a pod with a claim on a host without plugins.
func TestKubeletDirectoryIsMappedOnlyWithPlugins(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	s := require(t).newSite("mapping")
	s.hostBinary = requireRelease(t, "0.1")
	s.startFor(t)
	k := on(t, s)
	const dir = "/var/lib/kubelet/plugins/probe"
	// write reports whether a pod's file reached the directory of the host's kubelet, and the one in Tombolo's root.
	write := func(name string) (kubelet, mapped bool) {
		k.awaitPhase(k.create(k.pod(name, "touch /probe/"+name, restart(v1.RestartPolicyNever), volumes(map[string]v1.VolumeSource{
			"probe": {HostPath: &v1.HostPathVolumeSource{Path: dir, Type: ptr.To(v1.HostPathDirectoryOrCreate)}},
		}))), v1.PodSucceeded)
		_, kubeletErr := k.host.Exec(t.Context(), "test", "-e", dir+"/"+name)
		_, mappedErr := os.Stat(filepath.Join(k.rootDir(), "plugins", "probe", name))
		return kubeletErr == nil, mappedErr == nil
	}
	runChecks := func() *checked { return runCheck(t, s.env.cluster.Command, s.env.binary, s.nodeCommand[1:]...) }
	d := newDRADriver(k)
	withoutPlugins := func(name string) {
		if kubelet, mapped := write(name); !kubelet || mapped {
			t.Errorf("%s: the file is in the kubelet's directory: %t, in the root directory: %t", name, kubelet, mapped)
		}
		runChecks().found("plugins", check.Skipped, "--plugins=false", "")
		pod := k.awaitPhase(d.createPod(name+"-claim"), v1.PodFailed)
		if !strings.Contains(pod.Status.Message, "spec.resourceClaims (needs plugins: upgrade the host") {
			t.Errorf("%s: the pod failed with %q", name, pod.Status.Message)
		}
	}
	withoutPlugins("released")
	s.hostArgs = []string{"--plugins=false"}
	s.switchHost(t, "")
	withoutPlugins("off")

	s.hostArgs = nil
	s.switchHost(t, "")
	d.register()
	if kubelet, mapped := write("on"); kubelet || !mapped {
		t.Errorf("the file is in the kubelet's directory: %t, in the root directory: %t", kubelet, mapped)
	}
	runChecks().found("plugins", check.OK, "is on a shared mount", "")
	d.awaitDevice(d.createPod("claim"), 1)
}

// TestRootIsMadeSharedUnderRunningPods upgrades a host whose mounts are private, as on a machine without systemd.
func TestRootIsMadeSharedUnderRunningPods(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	s := require(t).newSite("unshared")
	s.hostArgs = []string{"--plugins=false"}
	s.startFor(t)
	k := on(t, s)
	_, err := k.host.Exec(t.Context(), "mount", "--make-private", s.env.cluster.StateDir())
	must(t, err)
	memory := v1.VolumeSource{EmptyDir: &v1.EmptyDirVolumeSource{Medium: v1.StorageMediumMemory}}
	older := k.create(k.pod("older", `echo x >> /memory/runs; cp /memory/runs /marks/runs; until rm /marks/exit 2>/dev/null; do sleep 0.2; done`,
		volumes(map[string]v1.VolumeSource{"memory": memory})))
	k.awaitLines("runs", 1)

	s.hostArgs = nil
	s.switchHost(t, "")
	k.put("exit")
	k.awaitLines("runs", 2)
	k.create(k.pod("driver", "mkdir /plugins/m && mount -t tmpfs tmpfs /plugins/m && touch /plugins/m/file; exec sleep 1d",
		volumes(map[string]v1.VolumeSource{"plugins": {HostPath: &v1.HostPathVolumeSource{Path: "/var/lib/kubelet/plugins"}}}), func(p *v1.Pod) {
			c := &p.Spec.Containers[0]
			c.SecurityContext = &v1.SecurityContext{Privileged: ptr.To(true)}
			c.VolumeMounts[len(c.VolumeMounts)-1].MountPropagation = ptr.To(v1.MountPropagationBidirectional)
		}))
	eventually(t, usual, "the driver's mount reaches the host", func() error {
		if out, err := k.host.Exec(t.Context(), "test", "-e", filepath.Join(k.rootDir(), "plugins", "m", "file")); err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	})
	k.remove(older)
	k.awaitGone(older, usual)
}

func TestOfflineHostRestartsAContainerWithItsDevice(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	s := require(t).newSite("dra-offline")
	s.hostArgs, s.nodeArgs = []string{"--offline-max=1h"}, []string{"--offline"}
	s.startFor(t)
	k := on(t, s)
	d := newDRADriver(k)
	d.register()
	pod := d.createPod("app", everlasting)
	d.awaitDevice(pod, 1)
	awaitCheckpoint(k, pod)
	must(t, s.host.Disconnect(t.Context()))
	awaitLog(t, s.hostProc, logTakeover)
	k.put("exit-app")
	d.awaitDevice(pod, 2)
	must(t, s.host.Reconnect(t.Context()))
	awaitHandBack(k, 1)
	k.remove(pod)
	k.awaitGone(pod, usual)
	d.awaitPrepared()
}

func TestDRAWithTheHostInProcess(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	s := require(t).newSite("dra-unix")
	s.inProcess = true
	s.startFor(t)
	k := on(t, s)
	d := newDRADriver(k)
	d.register()
	var pod *v1.Pod
	interruptCall(k, killNodeFault, &d.gate, "NodePrepareResources", func() { pod = d.createPod("app") }, nil)
	d.awaitDevice(pod, 1)
	k.remove(pod)
	d.awaitPrepared()
}
