// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package clusters

import (
	"fmt"
	"strings"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testpool"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// shortRelease is the default of releaseAfter in testdata/short-release.yaml.
const shortRelease = 30 * time.Second

// outlastAnOutage adds a second machine as the README does, and cuts it off. The first one is connected, so no release is paused.
func outlastAnOutage(c *kubeadmCluster) {
	framework.Must(c.T, c.Host.Reconnect(c.Context()))
	awaitReady(c.Fixture)
	site := testpool.StartSSHMachine(c.T, c.Env, "edge-1")
	out, err := site.Add()
	framework.Must(c.T, err)
	if !strings.Contains(out, "--offline-max=720h --allow-upgrades") {
		c.Error("add does not show the flags of the edge profile")
	}
	const nodeUID = "jsonpath={.metadata.uid}"
	node := site.Kubectl("get", "node", site.NodeName, "-o", nodeUID)

	// The pod selects the pool and tolerates only its taint, so the chart's policy must add the other tolerations.
	c.Kubectl("cordon", c.NodeName)
	pod := site.AwaitPodReady(site.CreatePod(site.NewPod("till", "echo running; exec sleep 1d", func(p *v1.Pod) {
		p.Spec.NodeSelector = map[string]string{"tombolo.dev/pool": "edge"}
		p.Spec.Tolerations = []v1.Toleration{{Key: "virtual-kubelet.io/provider", Value: "tombolo", Effect: v1.TaintEffectNoSchedule}}
	})))
	for _, toleration := range pod.Spec.Tolerations {
		if toleration.TolerationSeconds != nil {
			c.Errorf("an outage of %d s would evict the pod", *toleration.TolerationSeconds)
		}
	}
	poll.Eventually(c.T, framework.Timeout, "the host has the pod's checkpoint", func() error {
		_, err := site.Host.Exec(c.Context(), "grep", "-q", `"phase":"Running"`, "/var/lib/tombolo/pods/"+string(pod.UID)+"/plugins/checkpoint")
		return err
	})

	framework.Must(c.T, site.Host.Disconnect(c.Context()))
	awaitLinkDown(site.Fixture)
	absentSince := time.Now()
	crashed := site.RunningContainers(c.T, pod.UID)["main"]
	_, err = site.Host.Crictl(c.Context(), "stop", "--timeout", "0", crashed)
	framework.Must(c.T, err)
	var restarted string
	poll.Eventually(c.T, framework.Timeout, "the host restarts the container", func() error {
		restarted = site.RunningContainers(c.T, pod.UID)["main"]
		if restarted == "" {
			return poll.ErrNotYet
		}
		return nil
	})
	time.Sleep(time.Until(absentSince.Add(2 * shortRelease))) // a release is due at a point in time

	framework.Must(c.T, site.Host.Reconnect(c.Context()))
	awaitReady(site.Fixture)
	awaitOutput(site.Fixture, fmt.Sprintf("%s 1 true containerd://%s", pod.UID, restarted), "get", "pod", pod.Name,
		"-o", "jsonpath={.metadata.uid} {.status.containerStatuses[0]['restartCount','ready','containerID']}")
	awaitOutput(site.Fixture, node, "get", "node", site.NodeName, "-o", nodeUID)
	awaitLogsAndExec(site.Fixture, pod.Name)
	now, err := site.Client().CoreV1().Pods(pod.Namespace).Get(c.Context(), pod.Name, metav1.GetOptions{})
	if err != nil || now.DeletionTimestamp != nil {
		c.Errorf("the pod is being deleted (%v)", err)
	}
}
