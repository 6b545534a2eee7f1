// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package scenario

import (
	"fmt"
	"slices"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
)

// checkTransitions validates a status as an API server does: a terminated container stays terminated unless a restart policy allows
// a restart.
func checkTransitions(before, after *v1.Pod) error {
	spec := &after.Spec
	all := slices.ContainsFunc(slices.Concat(spec.InitContainers, spec.Containers), restartsAll)
	for _, list := range []struct {
		containers    []v1.Container
		before, after []v1.ContainerStatus
	}{
		{spec.InitContainers, before.Status.InitContainerStatuses, after.Status.InitContainerStatuses},
		{spec.Containers, before.Status.ContainerStatuses, after.Status.ContainerStatuses},
		{nil, before.Status.EphemeralContainerStatuses, after.Status.EphemeralContainerStatuses}, // no container restarts
	} {
		for _, was := range list.before {
			is := slices.IndexFunc(list.after, func(s v1.ContainerStatus) bool { return s.Name == was.Name })
			if was.State.Terminated == nil || is < 0 || list.after[is].State.Terminated != nil {
				continue
			}
			c := slices.IndexFunc(list.containers, func(c v1.Container) bool { return c.Name == was.Name })
			if c < 0 || !all && !startsAgain(spec.RestartPolicy, &list.containers[c], was.State.Terminated.ExitCode) {
				return fmt.Errorf("%w: the state of %s may not be transitioned to non-terminated state", errdefs.ErrInvalidArgument, was.Name)
			}
		}
	}
	return nil
}

func restartsAll(c v1.Container) bool {
	return slices.ContainsFunc(c.RestartPolicyRules, func(r v1.ContainerRestartRule) bool {
		return r.Action == v1.ContainerRestartRuleActionRestartAllContainers
	})
}

func startsAgain(policy v1.RestartPolicy, c *v1.Container, code int32) bool {
	if c.RestartPolicy != nil {
		for _, r := range c.RestartPolicyRules {
			if slices.Contains(r.ExitCodes.Values, code) == (r.ExitCodes.Operator == v1.ContainerRestartRuleOnExitCodesOpIn) {
				return true
			}
		}
		policy = v1.RestartPolicy(*c.RestartPolicy)
	}
	return policy == v1.RestartPolicyAlways || policy == v1.RestartPolicyOnFailure && code != 0
}
