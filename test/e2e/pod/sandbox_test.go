// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pod

import (
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// TestPodCompletesAfterExternalSandboxStop covers a runtime that kills the containers before the sandbox has stopped. Neither the
// interrupted run nor a restart in between may finish the pod.
func TestPodCompletesAfterExternalSandboxStop(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	// The work cannot end before the sandbox has been stopped, however late that is.
	const script = `trap "exit 0" TERM; { sleep 8; until [ -e /marks/stopped ]; do sleep 0.1; done; } & wait $!; touch /marks/done`
	pod := f.AwaitPodReady(f.CreatePod(f.NewPod("robbed", script, framework.WithRestartPolicy(v1.RestartPolicyOnFailure))))
	out, err := f.Host.Crictl(t.Context(), "pods", "-q", "--label", "io.kubernetes.pod.uid="+string(pod.UID))
	framework.Must(t, err)
	_, err = f.Host.Crictl(t.Context(), "stopp", strings.TrimSpace(out))
	framework.Must(t, err)
	f.PutMark("stopped")
	f.AwaitPhase(pod, v1.PodSucceeded)
	if f.MarkTime("done").IsZero() {
		t.Error("the pod has succeeded, and its work is not done")
	}
}
