// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	stats "k8s.io/kubelet/pkg/apis/stats/v1alpha1"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

func TestCSICallsSurviveOutages(t *testing.T) {
	onEachLink(t, "csi", func(k *tester) {
		d := startCSIDriver(k)
		kept, data := d.provision("kept", v1.PersistentVolumeFilesystem), d.provision("data", v1.PersistentVolumeFilesystem)
		bystander := d.createWriter("bystander", "kept", everlasting)
		k.awaitMark(bystander.Name)
		var writers []string
		for i, fault := range pluginFaults {
			var pod *v1.Pod
			interrupt := func(method string, trigger func()) {
				interruptCall(k, fault, &d.gate, method, trigger, func() {
					d.checkInUse("after the lost response of "+method, data)
					d.checkInUse("during an outage", kept)
				})
			}
			start := func(method string) {
				name := strings.ToLower(fault.name + "-" + method)
				interrupt(method, func() { pod = d.createWriter(name, "data") })
				k.awaitMark(name)
				writers = append(writers, name)
			}
			stop := func(method string) {
				d.wantNoRestart(pod)
				interrupt(method, func() { k.remove(pod) })
				k.awaitGone(pod, usual)
				d.awaitOnly(kept)
				d.wantContent(data+"/log", writers...)
			}
			start("NodeStageVolume")
			size := resource.MustParse(fmt.Sprintf("%dGi", i+2))
			interrupt("NodeExpandVolume", func() { d.grow(pod, "data", size) })
			d.awaitGrown("data", size)
			stop("NodeUnpublishVolume")
			start("NodePublishVolume")
			stop("NodeUnstageVolume")
		}
		d.wantNoRestart(bystander, d.pod)
		d.wantContent(kept+"/log", bystander.Name)
		k.remove(bystander)
		d.awaitOnly()
	})
}

// TestForceDeletedPodsLoseNoVolumeData also deletes a pod that exists only in the host's record, because the node died during its publish.
func TestForceDeletedPodsLoseNoVolumeData(t *testing.T) {
	onEachLink(t, "csi-force", func(k *tester) {
		d := startCSIDriver(k)
		data := d.provision("data", v1.PersistentVolumeFilesystem)
		pod := d.createWriter("away", "data")
		k.awaitMark(pod.Name)
		cutLinkFault.begin(k)
		k.forceRemove(pod)
		k.killNode(k.T)
		k.restartNode(k.T)
		d.awaitOnly(data)
		cutLinkFault.end(k)
		d.awaitOnly()

		interruptCall(k, killNodeFault, &d.gate, "NodePublishVolume", func() { pod = d.createWriter("unborn", "data") }, func() { k.forceRemove(pod) })
		d.awaitOnly()
		d.wantContent(data+"/log", "away")
	})
}

func TestCSIVolumesUnderAHostPolicy(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	s := require(t).newSite("csi-policy")
	policy := filepath.Join(t.TempDir(), "policy.yaml")
	must(t, os.WriteFile(policy, fmt.Appendf(nil, "apiVersion: tombolo.dev/v1alpha1\nkind: HostPolicy\nallow:\n  privileged: true\n"+
		"  plugins: {csi: [%s.csi.example.com]}\n  hostPaths: [{path: /dev}, {path: %s}]\n", s.name, filepath.Join(s.env.cluster.StateDir(), "hosts", s.name, "marks")), 0o644))
	s.hostArgs = []string{"--policy", policy}
	s.startFor(t)
	k := on(t, s)
	d := startCSIDriver(k)
	node, err := k.client().CoreV1().Nodes().Get(t.Context(), k.name, metav1.GetOptions{})
	must(t, err)
	if id := node.Annotations["csi.volume.kubernetes.io/nodeid"]; id != fmt.Sprintf("{%q:%q}", d.name, k.name) || node.Labels["topology.hostpath.csi/node"] != k.name {
		t.Errorf("the Node has the node IDs %s and the labels %v", id, node.Labels)
	}

	data, disk := d.provision("data", v1.PersistentVolumeFilesystem), d.provision("disk", v1.PersistentVolumeBlock)
	pod := k.create(k.pod("app", `trap "exit 0" TERM; echo part > /part/file && echo inline > /inline/file && echo block > /dev/disk && sync && touch /marks/app; sleep 1d & wait`,
		k.here, volumes(map[string]v1.VolumeSource{"data": claim("data", false), "inline": {CSI: &v1.CSIVolumeSource{Driver: d.name}}}), func(p *v1.Pod) {
			p.Spec.SecurityContext = &v1.PodSecurityContext{FSGroup: new(int64(4242))}
			p.Spec.Volumes = append(p.Spec.Volumes, v1.Volume{Name: "disk", VolumeSource: claim("disk", false)})
			c := &p.Spec.Containers[0]
			c.VolumeMounts = append(c.VolumeMounts, v1.VolumeMount{Name: "data", MountPath: "/part", SubPath: "part"})
			c.VolumeDevices = []v1.VolumeDevice{{Name: "disk", DevicePath: "/dev/disk"}}
		}))
	k.awaitMark("app")
	k.awaitPodReady(pod)
	if groups := strings.Fields(k.kubectl("exec", pod.Name, "--", "stat", "-c", "%g", "/data/part/file", "/inline/file")); !slices.Equal(groups, []string{"4242", "4242"}) {
		t.Errorf("the files have the groups %q, want the fsGroup", groups)
	}
	eventually(t, usual, "the driver's volume stats", func() error {
		body, err := getViaNodeProxy(k, "/stats/summary")
		var summary stats.Summary
		if err != nil || json.Unmarshal([]byte(body), &summary) != nil {
			return fmt.Errorf("got %s (%w)", body, err)
		}
		for _, p := range summary.Pods {
			if slices.ContainsFunc(p.VolumeStats, func(v stats.VolumeStats) bool {
				return v.PVCRef != nil && v.PVCRef.Name == "disk" && *v.CapacityBytes == 1<<20
			}) {
				return nil
			}
		}
		return errNotYet
	})

	// Without plugins, the host can neither unpublish the volumes nor remove the pod.
	s.hostArgs = []string{"--plugins=false"}
	s.switchHost(t, "")
	k.remove(pod)
	k.awaitEvent(pod, "FailedUnmount", "may still be published")
	d.checkInUse("without plugins", data)
	s.hostArgs = []string{"--policy", policy}
	s.switchHost(t, "")
	k.awaitGone(pod, usual)
	d.awaitOnly()
	d.wantContent(data+"/part/file", "part")
	d.wantContent(disk, "block")

	k.remove(d.pod)
	k.awaitGone(d.pod, usual)
	d.awaitCSINode()
}

func TestOfflineHostRestartsAContainerWithItsCSIVolume(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	s := require(t).newSite("csi-offline")
	s.hostArgs, s.nodeArgs = []string{"--offline-max=1h"}, []string{"--offline"}
	s.startFor(t)
	k := on(t, s)
	d := startCSIDriver(k)
	data := d.provision("data", v1.PersistentVolumeFilesystem)
	pod := d.createWriter("app", "data", everlasting)
	k.awaitMark(pod.Name)
	awaitCheckpoint(k, pod)
	must(t, s.host.Disconnect(t.Context()))
	awaitLog(t, s.hostProc, logTakeover)
	k.put("exit-app")
	k.awaitLines(pod.Name, 2)
	must(t, s.host.Reconnect(t.Context()))
	awaitHandBack(k, 1)
	k.remove(pod)
	k.awaitGone(pod, usual)
	d.awaitOnly()
	d.wantContent(data+"/log", "app", "app")
}
