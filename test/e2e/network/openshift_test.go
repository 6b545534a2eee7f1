// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package network

import (
	"testing"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// TestMachineConfigDaemonCountsAsAvailable uses a stand-in with the label of OpenShift's DaemonSet.
func TestMachineConfigDaemonCountsAsAvailable(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	pod := createSubstitutedPod(f, "machine-config-daemon")
	f.Kubectl("rollout", "status", "daemonset/agent", "--timeout", framework.Timeout.String())
	if running := f.RunningContainers(t, pod.UID); len(running) > 0 {
		t.Errorf("the host runs the containers %v", running)
	}
}
