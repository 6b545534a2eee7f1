// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"context"
	"fmt"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	utilerrors "k8s.io/apimachinery/pkg/util/errors"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/image/keyring"
)

// recordTimeout bounds the record updates that follow a pull.
const recordTimeout = 30 * time.Second

// pull pulls the image unless it is in backoff.
func (m *Manager) pull(ctx context.Context, r *request) (string, error) {
	if last, waiting := m.backoff.waiting(r.pod.UID, r.named); waiting {
		message := fmt.Sprintf("Back-off pulling image %q", r.named)
		m.event(r, v1.EventTypeNormal, eventBackOff, message)
		return "", &Error{reason: ReasonImagePullBackOff, message: message + ": " + last}
	}
	credentials, err := m.credentials(ctx, r)
	if err != nil {
		return "", fmt.Errorf("resolving credentials for image %q: %w", r.named, err)
	}
	m.event(r, v1.EventTypeNormal, eventPulling, fmt.Sprintf("Pulling image %q", r.named))
	queued := m.opts.Clock.Now()
	release, err := m.slots.acquire(ctx, normalized(r.image))
	if err != nil {
		return "", fmt.Errorf("waiting to pull image %q: %w", r.named, err)
	}
	defer release()
	began := m.opts.Clock.Now()
	stop := m.reportProgress(ctx, r, began)
	ref, err := m.pullWith(ctx, r, credentials)
	stop()
	switch {
	case err != nil && interrupted(ctx, err):
		return "", fmt.Errorf("pulling image %q: %w", r.named, err)
	case err != nil:
		failure := pullError(r.named, err)
		m.event(r, v1.EventTypeWarning, eventFailed, fmt.Sprintf("Failed to pull image %q: %v", r.named, err))
		m.warnUnreadSecrets(r)
		m.backoff.failed(r.pod.UID, r.named, failure)
		return "", failure
	}
	m.pulled(ctx, r, queued, began)
	return ref, nil
}

// pullWith pulls with the given credentials and updates the pull records. Without credentials, the host uses its credential
// providers or pulls anonymously. Either way the image is open to all pods.
func (m *Manager) pullWith(ctx context.Context, r *request, credentials []keyring.Credential) (string, error) {
	if len(credentials) == 0 {
		ref, err := m.pullAs(ctx, r, nil)
		if err == nil && (r.denied || m.access.isUnconfirmed(normalized(r.image))) {
			m.recordPull(ctx, r, ref, nil)
		}
		return ref, err
	}
	if err := m.recordIntent(ctx, r); err != nil {
		return "", err
	}
	ref, used, err := m.tryAll(ctx, r, credentials)
	// Record the result even if the pod was deleted, because the image may have arrived.
	recordCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), recordTimeout)
	defer cancel()
	switch {
	case err == nil && m.recordPull(recordCtx, r, ref, used):
		m.access.confirm(normalized(r.image))
	case err == nil, interrupted(ctx, err):
		m.access.markUnconfirmed(normalized(r.image), m.opts.Clock.Now())
	}
	m.finishIntent(recordCtx, r)
	return ref, err
}

// tryAll tries the credentials in order until the registry accepts one, and then the host's credential providers. used is nil
// if the host's credentials succeeded.
func (m *Manager) tryAll(ctx context.Context, r *request, credentials []keyring.Credential) (ref string, used *keyring.Credential, err error) {
	var failures []error
	for i := range credentials {
		ref, err := m.pullAs(ctx, r, &credentials[i])
		if err == nil {
			return ref, &credentials[i], nil
		}
		if interrupted(ctx, err) {
			return "", nil, err
		}
		failures = append(failures, err)
	}
	ref, err = m.tryProviders(ctx, r)
	if ref != "" || err != nil && interrupted(ctx, err) {
		return ref, nil, err
	}
	return "", nil, utilerrors.NewAggregate(append(failures, err))
}

// tryProviders pulls with the host's credentials. It returns "" and no error if the host has no provider for the image.
func (m *Manager) tryProviders(ctx context.Context, r *request) (string, error) {
	if m.opts.Providers == nil {
		return "", nil
	}
	matched, err := m.opts.Providers.MatchImage(ctx, r.image)
	if err != nil {
		return "", fmt.Errorf("looking up the host's credential providers: %w", err)
	}
	if !matched {
		return "", nil
	}
	return m.pullAs(ctx, r, nil)
}

func (m *Manager) pullAs(ctx context.Context, r *request, c *keyring.Credential) (string, error) {
	req := &runtimeapi.PullImageRequest{
		Image: &runtimeapi.ImageSpec{Image: r.image, Annotations: r.pod.Annotations}, SandboxConfig: r.sandbox,
	}
	if c != nil {
		req.Auth = &runtimeapi.AuthConfig{Username: c.Username, Password: c.Password}
	}
	return m.opts.Images.PullImage(ctx, req)
}

// interrupted reports whether a pull failed without a response from the registry: it was canceled, or the runtime was
// unreachable. Pulls have no client deadline, so DeadlineExceeded is a registry timeout and counts as a real failure.
func interrupted(ctx context.Context, err error) bool {
	return ctx.Err() != nil || errdefs.IsUnavailable(err) || errdefs.IsCanceled(err)
}

// pulled records the event and metric for a successful pull. The image size is informational, so a failed lookup is ignored.
func (m *Manager) pulled(ctx context.Context, r *request, queued, began time.Time) {
	now := m.opts.Clock.Now()
	took, all := now.Sub(began).Truncate(time.Millisecond), now.Sub(queued).Truncate(time.Millisecond)
	var size uint64
	if status, err := m.opts.Images.ImageStatus(ctx, r.image); err == nil {
		size = status.GetSize()
	}
	m.event(r, v1.EventTypeNormal, eventPulled, fmt.Sprintf("Successfully pulled image %q in %v (%v including waiting). Image size: %d bytes.", r.named, took, all, size))
	m.metrics.pullDuration.WithLabelValues(sizeBucket(size)).Observe(all.Seconds())
	m.backoff.delays.GC()
}
