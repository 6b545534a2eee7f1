// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package link

import (
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
)

func nodeKilledDuringHookAfterExit(f *framework.Fixture) {
	pod := f.CreatePod(framework.ExitHookPod(f, "killed", framework.WithPreStopOnExit))
	f.AwaitMark("killed-hook")
	f.KillNodeProcess(f.T)
	f.RestartNodeProcess(f.T)
	framework.RequireExitHookRuns(f, pod, 1)
	// The node is also killed between the container's exit and its hook.
	pod = f.CreatePod(framework.ExitHookPod(f, "between", framework.WithPreStopOnExit, func(p *v1.Pod) {
		p.Spec.Containers[0].Command = []string{"sh", "-c", `echo x >> /marks/between-main; echo working; touch /marks/between-up; sleep 3; exit 3`}
	}))
	f.AwaitMark("between-up")
	f.KillNodeProcess(f.T)
	time.Sleep(5 * time.Second)
	f.RestartNodeProcess(f.T)
	framework.RequireExitHookRuns(f, pod, 1)
}
