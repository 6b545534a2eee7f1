// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package network

import (
	"fmt"
	"strings"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testnet"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// testUploadOutlastsItsJob runs pods that succeed as soon as TCP has acknowledged their upload. The kubelet's pods are the control.
func testUploadOutlastsItsJob(m *testnet.Mesh) {
	address := m.Frontend("single")
	m.AwaitResponse(m.NATPod, "name tcp "+address+" 1", m.Remote.Name)
	jobs := map[int]*v1.Pod{} // the size identifies an upload in the server's log
	for i, node := range []*framework.Node{m.Node, m.NATNode} {
		for command, size := range map[string]int{"submit-slow": 1_000_000 + i, "submit-busy": 200_000 + i} {
			script := fmt.Sprintf("exec %s %s %s %d", testnet.Netprobe, command, address, size)
			pod := m.FixtureOn(node).NewPod(command+"-"+node.NodeName, script, framework.TolerateAllTaints)
			pod.Spec.RestartPolicy = v1.RestartPolicyNever
			jobs[size] = m.CreatePod(pod)
		}
	}
	for size, pod := range jobs {
		var result string
		poll.Eventually(m.T, framework.Timeout, "the end of the upload from "+pod.Name, func() error {
			log := m.Kubectl("logs", m.Remote.Name)
			_, rest, found := strings.Cut(log, fmt.Sprintf("upload of %d bytes: ", size))
			if !found {
				return fmt.Errorf("the server's log is %q", log)
			}
			result, _, _ = strings.Cut(rest, "\n")
			return nil
		})
		m.AwaitPhase(pod, v1.PodSucceeded)
		if want := fmt.Sprintf("%d bytes, EOF", size); result != want {
			m.Errorf("%s has succeeded, but the server received %s; want %s", pod.Name, result, want)
		}
	}
}
