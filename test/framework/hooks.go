// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"fmt"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// WithPreStopOnExit enables preStop hooks after a natural exit.
func WithPreStopOnExit(p *v1.Pod) {
	p.Annotations = map[string]string{"tombolo.dev/prestop-on-exit": "true"}
}

// ExitHookPod is a job whose hook marks its start, runs for some seconds and records what it observes. The hook does not end while the mark
// NAME-hold exists.
func ExitHookPod(f *Fixture, name string, edit ...func(*v1.Pod)) *v1.Pod {
	hook := fmt.Sprintf(`echo x >> /marks/%[1]s-hook; echo "cleaning up after $JOB"; sleep 3
while [ -e /marks/%[1]s-hold ]; do sleep 0.1; done; echo x >> /marks/%[1]s-cleaned`, name)
	edits := append([]func(*v1.Pod){WithRestartPolicy(v1.RestartPolicyNever), WithGracePeriod(30), WithPreStop(hook), func(p *v1.Pod) {
		p.Spec.Containers[0].Env = []v1.EnvVar{{Name: "JOB", Value: name}}
	}}, edit...)
	return f.NewPod(name, fmt.Sprintf(`echo x >> /marks/%s-main; echo working; exit 3`, name), edits...)
}

// RequireExitHookRuns checks a job that has finished: its hook ran once, and its status and log are those of its own container.
func RequireExitHookRuns(f *Fixture, pod *v1.Pod, hooks int) {
	f.Helper()
	pod = f.AwaitPhase(pod, v1.PodFailed)
	for mark, want := range map[string]int{"main": 1, "hook": hooks, "cleaned": hooks} {
		if n := f.MarkLines(pod.Name + "-" + mark); n != want {
			f.Errorf("pod %s has %d marks %q, want %d", pod.Name, n, mark, want)
		}
	}
	if statuses := pod.Status.ContainerStatuses; len(statuses) != 1 || statuses[0].RestartCount != 0 ||
		statuses[0].State.Terminated == nil || statuses[0].State.Terminated.ExitCode != 3 {
		f.Errorf("statuses of pod %s: %+v", pod.Name, statuses)
	}
	if log := f.Kubectl("logs", pod.Name); log != "working\n" {
		f.Errorf("log of pod %s: %q", pod.Name, log)
	}
}

// WithPostStart gives the pod's main container a hook.
func WithPostStart(handler v1.LifecycleHandler) func(*v1.Pod) {
	return func(p *v1.Pod) { p.Spec.Containers[0].Lifecycle = &v1.Lifecycle{PostStart: &handler} }
}

// ExecHook returns a lifecycle handler that runs a shell script.
func ExecHook(script string) v1.LifecycleHandler {
	return v1.LifecycleHandler{Exec: &v1.ExecAction{Command: []string{"sh", "-c", script}}}
}

// HTTPHook returns a lifecycle handler that requests a path at HTTPPort.
func HTTPHook(path string) v1.LifecycleHandler {
	return v1.LifecycleHandler{HTTPGet: &v1.HTTPGetAction{Path: path, Port: intstr.FromInt32(HTTPPort)}}
}

// SleepHook returns a lifecycle handler that sleeps.
func SleepHook(seconds int64) v1.LifecycleHandler {
	return v1.LifecycleHandler{Sleep: &v1.SleepAction{Seconds: seconds}}
}

// hookServerScript is a script that serves HTTP and marks each request of /cgi-bin/hook. It takes some seconds to stop.
func hookServerScript(mark, stop string) string {
	return fmt.Sprintf(`mkdir -p /www/cgi-bin; printf '#!/bin/sh\necho x >> /marks/%[1]s\nprintf "Content-Type: text/plain\\r\\n\\r\\nok"\n' > /www/cgi-bin/hook
chmod +x /www/cgi-bin/hook; httpd -f -p %[2]d -h /www & trap "touch /marks/web-term; %[3]s; exit 0" TERM; sleep 1d & while :; do wait; done`, mark, HTTPPort, stop)
}

// WithHookServer adds an HTTP server as the first container. The next container starts once it listens.
func WithHookServer(mark, stop string) func(*v1.Pod) {
	return func(p *v1.Pod) {
		c := ShellContainer("web", hookServerScript(mark, stop))
		listens := ExecHook(fmt.Sprintf(`until grep -qi ':%04x ' /proc/net/tcp*; do sleep 0.1; done`, HTTPPort))
		c.Lifecycle = &v1.Lifecycle{PostStart: &listens}
		p.Spec.Containers = append([]v1.Container{c}, p.Spec.Containers...)
	}
}
