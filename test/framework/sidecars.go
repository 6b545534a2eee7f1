// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"fmt"

	v1 "k8s.io/api/core/v1"
)

// WithSidecar adds a sidecar that runs the script.
func WithSidecar(name, script string, edit ...func(*v1.Container)) func(*v1.Pod) {
	return func(p *v1.Pod) {
		c := ShellContainer(name, script)
		c.RestartPolicy = new(v1.ContainerRestartPolicyAlways)
		for _, e := range edit {
			e(&c)
		}
		p.Spec.InitContainers = append(p.Spec.InitContainers, c)
	}
}

// MarkingScript is a script that marks its start, its stop signal and, some time later, its exit.
func MarkingScript(name, begin, end string) string {
	return fmt.Sprintf(`trap "touch /marks/%[1]s-term; %[3]s; touch /marks/%[1]s-end; exit 0" TERM; touch /marks/%[1]s-up; %[2]s; touch /marks/%[1]s-ready; sleep 1d & while :; do wait; done`,
		name, begin, end)
}

// WithStartupProbe gives a container a startup probe that runs a shell script.
func WithStartupProbe(script string) func(*v1.Container) {
	return func(c *v1.Container) { c.StartupProbe = NewProbe(60, ExecHandler(script)) }
}
