// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/component"
	"github.com/tombolo-dev/tombolo/internal/feature/protection"
	"github.com/tombolo-dev/tombolo/internal/util/backoff"
)

// reportPeriod is short, because an autoscaler can select the worker until the annotations are set.
const reportPeriod = time.Second

// Component sets Env.ProtectedPod, and passes the end of the node pod's protection to protectUntil. It is nil without protectUntil.
func Component(protectUntil func(time.Time)) component.Component {
	if protectUntil == nil {
		return nil
	}
	return func(env *component.Env) (component.Run, error) {
		env.ProtectedPod = func() (*v1.Pod, bool) {
			synced := env.Engine.Synced()
			return protection.FirstPod(env.Engine.Pods(), env.Clock.Now()), synced
		}
		return component.Infallible(func(ctx context.Context) {
			for backoff.Sleep(ctx, env.Clock, reportPeriod) {
				report(env, protectUntil)
			}
		}), nil
	}
}

// report leaves the annotations as they are until a new process has listed its pods, and its host has connected.
func report(env *component.Env, protectUntil func(time.Time)) {
	synced := env.Engine.Synced()
	now := env.Clock.Now()
	protected := slices.ContainsFunc(env.Engine.Pods(), func(pod *v1.Pod) bool { return protection.ProtectsSlot(pod, now) })
	lastSeen := env.LastSeen()
	switch {
	case protected && !lastSeen.IsZero():
		protectUntil(lastSeen.Add(env.LinkTimeout))
	case !protected && synced:
		protectUntil(time.Time{})
	}
}
