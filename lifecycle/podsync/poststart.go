// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// AwaitsPostStart reports whether the running container's postStart hook is not yet known to have succeeded. Such a container
// must be reported as waiting and must not be probed. A Running state in the API therefore implies that the hook succeeded.
func (s *Syncer) AwaitsPostStart(pod *v1.Pod, cs *cri.ContainerStatus) bool {
	c, _ := podrules.Find(pod, cs.Name)
	return c != nil && postStartOf(c) != nil && cs.State == cri.ContainerRunning &&
		!s.hooks.Get(pod.UID, cs.ID) && !publishedAsRunning(pod, cs)
}

func postStartOf(c *v1.Container) *v1.LifecycleHandler {
	if c.Lifecycle == nil {
		return nil
	}
	return c.Lifecycle.PostStart
}

// publishedAsRunning reports whether the API status shows this instance as running and past its postStart hook. In a pod that is
// being deleted, a container is shown as running, with started=false, before its hook finishes.
func publishedAsRunning(pod *v1.Pod, cs *cri.ContainerStatus) bool {
	status := podrules.Published(pod, cs.Name)
	return status != nil && status.State.Running != nil && status.ContainerID == cri.APIContainerID(cs.ID) &&
		(pod.DeletionTimestamp == nil || ptr.Deref(status.Started, false))
}

// awaitHooks runs or joins the postStart hooks of containers that an earlier sync started.
func (s *starter) awaitHooks(ctx context.Context) error {
	for _, instance := range s.actions.ToHook {
		if err := ctx.Err(); err != nil {
			return err
		}
		c, _ := podrules.Find(s.pod, instance.Name)
		err := s.postStart(ctx, c, instance)
		if err == nil {
			// The hook causes no runtime event, so request another sync to update the pod status.
			err = &retryError{until: s.opts.Clock.Now(), why: fmt.Sprintf("the postStart hook of container %q completed", c.Name)}
		}
		s.result.add(err)
	}
	return nil
}

// postStart runs the container's postStart hook, if any, and kills the container if the hook fails. Canceling ctx stops the
// wait but not the hook, and a repeated request joins the running hook or returns its recorded result.
func (s *starter) postStart(ctx context.Context, c *v1.Container, instance *cri.ContainerStatus) error {
	if postStartOf(c) == nil {
		return nil
	}
	s.result.Acted = true // the runtime state may change while the hook runs
	req, err := podrules.HookRequest(s.pod, c, host.HookPostStart, instance.ID, s.podIP())
	if err != nil {
		return s.postStartFailed(ctx, c, instance, err)
	}
	result, err := s.opts.Hooks.RunHook(ctx, req)
	switch {
	case err != nil && unreportable(ctx, err):
		return fmt.Errorf("running the postStart hook of container %q: %w", c.Name, err)
	case err != nil:
		return s.postStartFailed(ctx, c, instance, err)
	}
	if err := hookFailure(postStartOf(c), result); err != nil {
		return s.postStartFailed(ctx, c, instance, err)
	}
	if s.syncer.hooks.Set(s.pod.UID, instance.ID, true) && result.HTTPFallback {
		reason, message := podrules.HTTPFallback(req.HTTPGet)
		s.containerEvent(c, v1.EventTypeWarning, reason, message)
	}
	s.syncer.reasons.Clear(s.pod.UID, c.Name)
	return nil
}

// hookError is the failure of a hook that ran, with its output.
type hookError struct {
	error
	output string
}

// hookFailure returns why the hook failed, or nil. An interrupted hook counts as failed because it may have run only partly.
func hookFailure(h *v1.LifecycleHandler, r *host.HookResult) error {
	output := strings.TrimSpace(r.Output)
	switch {
	case r.Interrupted:
		return &hookError{errors.New("the hook was interrupted and its result is unknown"), output}
	case r.TimedOut:
		return &hookError{errors.New("the hook timed out and was killed"), output}
	case r.ExitCode != 0 && h.Exec != nil:
		return &hookError{fmt.Errorf("command '%s' exited with %d: %s", strings.Join(h.Exec.Command, " "), r.ExitCode, output), output}
	case r.ExitCode != 0:
		return errors.New(output)
	default:
		return nil
	}
}

// hookMessage formats the kubelet's message for a failed postStart hook.
func hookMessage(pod *v1.Pod, c *v1.Container, cause error) string {
	failed := fmt.Sprintf("for Container %q in Pod %q failed - error: %v", c.Name, fullName(pod), cause)
	switch h := postStartOf(c); {
	case h.Exec != nil:
		var ran *hookError
		if !errors.As(cause, &ran) {
			ran = &hookError{}
		}
		return fmt.Sprintf("Exec lifecycle hook (%v) %s, message: %q", h.Exec.Command, failed, ran.output)
	case h.HTTPGet != nil:
		return fmt.Sprintf("HTTP lifecycle hook (%s) %s", h.HTTPGet.Path, failed)
	case h.Sleep != nil:
		return fmt.Sprintf("Sleep lifecycle hook (%d) %s", h.Sleep.Seconds, failed)
	default:
		return fmt.Sprintf("Cannot run handler: %v", cause)
	}
}

// postStartFailed reports the hook failure once and kills the container, unless it has already exited.
func (s *starter) postStartFailed(ctx context.Context, c *v1.Container, instance *cri.ContainerStatus, cause error) error {
	if s.syncer.hooks.Set(s.pod.UID, instance.ID, false) {
		s.containerEvent(c, v1.EventTypeWarning, "FailedPostStartHook", podrules.HookFailed("PostStartHook", cause))
		s.syncer.metrics.failed.WithLabelValues(kindOf(s.pod, c.Name).MetricLabel(), reasonPostStart).Inc()
	}
	err := s.setWaiting(c, waiting{reasonPostStart, hookMessage(s.pod, c, withoutID(cause, instance.ID, c.Name))}, cause)
	if errdefs.IsNotFound(cause) || errdefs.IsFailedPrecondition(cause) { // the container no longer runs, and the hook was not started
		return err
	}
	return errors.Join(err, s.killOne(ctx, ContainerKill{
		Container: instance, Reason: KillPostStartFailed, Message: "FailedPostStartHook",
	}))
}

func (s *starter) killOne(ctx context.Context, k ContainerKill) error {
	if err := s.syncer.killContainer(ctx, s.pod, s.podIP(), k); err != nil {
		return err
	}
	s.result.Acted = true
	return nil
}
