// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package link

import (
	"fmt"
	"time"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// nodeKilledDuringResize checks that the next node process recovers the allocated resources and knows which of them were applied.
func nodeKilledDuringResize(f *framework.Fixture) {
	held := f.SnapshotPod(f.CreatePod(f.NewPod("elastic", `exec sleep 1d`, framework.WithResources(0, framework.CPUAndMemory("20m", "32Mi"), framework.CPUAndMemory("200m", "64Mi")))))
	for i := range 3 {
		cpu := 300 + 100*int64(i)
		framework.ResizePod(f, held.Pod, framework.WithResources(0, framework.CPUAndMemory("20m", "32Mi"), framework.CPUAndMemory(fmt.Sprintf("%dm", cpu), "96Mi")))
		time.Sleep(time.Duration(i) * 150 * time.Millisecond)
		f.KillNodeProcess(f.T)
		f.RestartNodeProcess(f.T)
		f.AwaitPod(held.Pod, framework.Timeout, "has what it asks for", framework.PodResized(0))
		if has := framework.ReadContainerCgroup(f, held.Pod, "main"); has.Cpu != cpu || has.Memory != 96*framework.Mebibyte {
			f.Errorf("it has %+v, want %dm and 96Mi", has, cpu)
		}
	}
	f.RequireUnchanged(held)
}
