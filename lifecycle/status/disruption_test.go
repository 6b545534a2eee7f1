// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"testing"

	v1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

func TestPodThatAShutdownHasFailedIsADisruptionTarget(t *testing.T) {
	exit := func(name string, code int32) cri.ContainerStatus {
		r := exited(0, code, 1)
		r.ID = name
		r.Name = name
		return r
	}
	stopped := func(name string) cri.ContainerStatus {
		r := exit(name, 143)
		r.Annotations = map[string]string{cri.AnnotationStoppedByShutdown: "true"}
		return r
	}
	type exits = []cri.ContainerStatus
	const never, onFailure = v1.RestartPolicyNever, v1.RestartPolicyOnFailure
	for name, c := range map[string]struct {
		policy     v1.RestartPolicy
		exits      exits
		terminated bool
		want       bool
	}{
		"the container was stopped":           {never, exits{stopped("main"), stopped("sidecar"), exit("init", 0)}, false, true},
		"the init container was stopped":      {never, exits{stopped("init")}, false, true},
		"only the sidecar had started":        {never, exits{stopped("sidecar"), exit("init", 0)}, true, true},
		"the container had failed by itself":  {never, exits{exit("main", 1), stopped("sidecar"), exit("init", 0)}, true, false},
		"the container had completed":         {never, exits{exit("main", 0), stopped("sidecar"), exit("init", 0)}, true, false},
		"the container restarts after a boot": {onFailure, exits{stopped("main"), stopped("sidecar"), exit("init", 0)}, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			pod := podNamed("job")
			pod.Spec = v1.PodSpec{
				RestartPolicy:  c.policy,
				InitContainers: []v1.Container{{Name: "init"}, {Name: "sidecar", RestartPolicy: ptr.To(v1.ContainerRestartPolicyAlways)}},
				Containers:     []v1.Container{{Name: "main"}},
			}
			runtime := &cri.PodStatus{Sandboxes: []cri.SandboxStatus{{ID: "sandbox"}}, Containers: c.exits}
			status := generate(Input{Pod: pod, Runtime: runtime, Terminal: c.terminated, Now: at(10)})
			if got := condition(status.Conditions, v1.DisruptionTarget); (got != nil) != c.want {
				t.Errorf("the pod has the phase %s and the condition %+v", status.Phase, got)
			}
		})
	}
}
