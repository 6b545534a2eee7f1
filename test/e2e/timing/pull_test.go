// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package timing

import (
	"errors"
	"fmt"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// TestHangingPullIsIsolatedAndCanceledOnDeletion uses a registry that accepts connections and never responds.
func TestHangingPullIsIsolatedAndCanceledOnDeletion(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	const address = "127.0.0.1:" + hangingRegistryPort
	startHangingRegistry(f)
	hung := f.CreatePod(f.NewPod("hung", "exit 0", func(p *v1.Pod) { p.Spec.Containers[0].Image = address + "/none:v1" }))
	f.AwaitEvent(hung, "Pulling", `Pulling image "`+address+`/none:v1"`)
	f.AwaitPodReady(f.CreatePod(f.NewPod("quick", "exec sleep 1d")))
	if got, err := f.GetPod(hung); err != nil || got.Status.Phase != v1.PodPending {
		t.Errorf("the pull does not hang: %v", errors.Join(err, fmt.Errorf("%+v", got.Status.ContainerStatuses)))
	}
	f.DeletePod(hung)
	begin := time.Now()
	f.AwaitPodGone(hung, framework.Timeout)
	if took := time.Since(begin); took > framework.Timeout/2 { // the pull would hang for ever
		t.Errorf("deleting a pod that pulls took %v", took)
	}
	f.AwaitPodCollected(hung)
}
