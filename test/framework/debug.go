// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"fmt"
	"strings"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/images"
)

// AddDebugContainer runs kubectl debug with a container "debugger" that sees the processes of main.
func AddDebugContainer(f *Fixture, pod, stdin, script string) (string, error) {
	return f.TryKubectl(strings.NewReader(stdin), "debug", "-i", pod, "--image="+images.Busybox, "--target=main",
		"-c", "debugger", "--", "sh", "-c", script)
}

// AwaitDebugContainer waits until the debug container has exited.
func AwaitDebugContainer(f *Fixture, pod *v1.Pod, code int32) *v1.Pod {
	f.Helper()
	return f.AwaitPod(pod, Timeout, "shows the end of its debug container", func(p *v1.Pod) error {
		for _, c := range p.Status.EphemeralContainerStatuses {
			if c.Name == "debugger" && c.State.Terminated != nil && c.State.Terminated.ExitCode == code {
				return nil
			}
		}
		return fmt.Errorf("debug containers %+v", p.Status.EphemeralContainerStatuses)
	})
}
