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

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestLocalVolumeHasTheKubeletsName reads volumes as Velero's node agent does. Each version of the host also restarts the containers
// and removes the mounts of a pod that the other version has set up. A host of release 0.4 does not mount the kubelet's name.
func TestLocalVolumeHasTheKubeletsName(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	e := require(t)
	forEachRelease(t, []string{"0.4", lastRelease}, func(t *testing.T, sitePrefix, old string) {
		testLocalVolumeName(t, e.newSite(sitePrefix+"strongroom"), old)
	})
}

func testLocalVolumeName(t *testing.T, s *site, old string) {
	s.hostBinary = old
	s.hostArgs = []string{"--offline-max=1h"}
	s.nodeArgs = []string{"--offline"}
	s.startFor(t)
	k := on(t, s)
	file := filepath.Join(k.dir, "disk", "sub", "file")
	must(t, os.MkdirAll(filepath.Dir(file), 0o755))
	must(t, os.WriteFile(file, []byte("kept"), 0o644))
	source := v1.PersistentVolumeSource{Local: &v1.LocalVolumeSource{Path: filepath.Join(k.dir, "disk")}}
	createPVAndPVC(k, "disk.example", source, v1.PersistentVolumeFilesystem)

	start := func(name string) *v1.Pod {
		data := volumes(map[string]v1.VolumeSource{"data": claim("disk.example", false)})
		script := "cmp /data/sub/file /part/file || exit 1; " + exitsOnRequest(name, 1)
		return k.awaitPodReady(k.create(k.pod(name, script, everlasting, data, func(p *v1.Pod) {
			c := &p.Spec.Containers[0]
			c.VolumeMounts = append(c.VolumeMounts, v1.VolumeMount{Name: "data", MountPath: "/part", SubPath: "sub"})
		})))
	}
	restartContainer := func(pod *v1.Pod) {
		k.put(pod.Name + "-exit")
		k.awaitLines(pod.Name, 2)
	}
	remove := func(pod *v1.Pod) {
		k.remove(pod)
		k.awaitGone(pod, usual)
		mounts, err := k.host.Exec(t.Context(), "cat", "/proc/mounts")
		must(t, err)
		if strings.Contains(mounts, string(pod.UID)) {
			t.Errorf("pod %s left mounts:\n%s", pod.Name, mounts)
		}
		if content, err := os.ReadFile(file); string(content) != "kept" {
			t.Fatalf("after pod %s, the volume has %q: %v", pod.Name, content, err)
		}
	}
	agent := k.awaitPodReady(k.create(k.pod("agent", "exec sleep 1d", everlasting, func(p *v1.Pod) {
		volumes(map[string]v1.VolumeSource{"pods": {HostPath: &v1.HostPathVolumeSource{Path: "/var/lib/kubelet/pods"}}})(p)
		mounts := p.Spec.Containers[0].VolumeMounts
		mounts[len(mounts)-1].MountPropagation = new(v1.MountPropagationHostToContainer)
	})))
	backUp := func(pod *v1.Pod) {
		awaitExec(k, agent, "kept", "sh", "-c", fmt.Sprintf("cat /pods/%s/volumes/*/%s-disk.example/sub/file", pod.UID, k.namespace))
	}

	before := start("before")
	s.switchHost(t, s.env.binary)
	after := start("after")
	backUp(after)

	awaitCheckpoint(k, before, after, agent)
	must(t, s.host.Disconnect(t.Context()))
	awaitLog(t, s.hostProc, logTakeover)
	restartContainer(before)
	must(t, s.host.Reconnect(t.Context()))
	awaitHandBack(k, 1)
	backUp(before)
	remove(before)

	s.switchHost(t, old)
	restartContainer(after)
	remove(after)
}
