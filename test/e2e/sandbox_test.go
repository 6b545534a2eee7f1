// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
)

// TestPodCompletesAfterExternalSandboxStop covers a runtime that kills the containers before the sandbox has stopped. Neither the
// interrupted run nor a restart in between may finish the pod.
func TestPodCompletesAfterExternalSandboxStop(t *testing.T) {
	t.Parallel()
	k := on(t, require(t).calm)
	pod := k.awaitPodReady(k.create(k.pod("robbed", `trap "exit 0" TERM; sleep 8 & wait $!; touch /marks/done`,
		restart(v1.RestartPolicyOnFailure))))
	out, err := k.host.Crictl(t.Context(), "pods", "-q", "--label", "io.kubernetes.pod.uid="+string(pod.UID))
	must(t, err)
	_, err = k.host.Crictl(t.Context(), "stopp", strings.TrimSpace(out))
	must(t, err)
	k.awaitPhase(pod, v1.PodSucceeded)
	if k.marked("done").IsZero() {
		t.Error("the pod has succeeded, and its work is not done")
	}
}
