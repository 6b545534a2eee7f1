// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package vm

import (
	"strings"

	v1 "k8s.io/api/core/v1"
)

// withoutPodCgroups runs a pod with --cgroups-per-qos=false under the systemd driver, which needs a slice as the cgroup parent.
func withoutPodCgroups(e *edge) {
	restartNode := func(flags ...string) {
		must(e.T, e.node.kill())
		e.startNode(flags...)
	}
	defer restartNode()
	restartNode("--cgroups-per-qos=false", "--pod-max-pids=-1")
	pod := e.run("unmanaged", "exec sleep 1d", func(*v1.Pod) {})
	id := strings.TrimPrefix(pod.Status.ContainerStatuses[0].ContainerID, "containerd://")
	if slice := e.runOnMachine("systemctl show --property=Slice --value cri-containerd-" + id + ".scope"); slice != "tombolo-kubepods.slice" {
		e.Errorf("the container is in %q, want tombolo-kubepods.slice", slice)
	}
	e.remove(pod)
}
