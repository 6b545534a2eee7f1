// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"fmt"
	"log/slog"
	"path"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	corev1apply "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/feature/protection"
	"github.com/tombolo-dev/tombolo/internal/util/backoff"
)

const (
	// startupGrace is how long the annotations of an earlier container stay if the node reports nothing, as in a free slot.
	startupGrace = time.Minute
	// retryPeriod follows a failed request, and deniedPeriod one that lacked a permission.
	retryPeriod  = 5 * time.Second
	deniedPeriod = 5 * time.Minute
)

var annotations = map[string]string{protection.DoNotDisrupt: "true", protection.SafeToEvict: "false"}

// Annotator keeps the annotations on the process's own pod while that pod is protected. All exported fields are required.
type Annotator struct {
	Pod    types.NamespacedName
	Clock  clock.Clock
	Logger *slog.Logger

	// until is nil before the first ProtectUntil.
	until atomic.Pointer[time.Time]
	// warned limits the log to one warning until a request succeeds. Only Run uses it.
	warned bool
}

// ProtectUntil replaces the time at which the protection ends. It is safe for concurrent use, and does not block.
func (a *Annotator) ProtectUntil(until time.Time) { a.until.Store(&until) }

// Run updates the pod whenever its protection starts or ends, until ctx is canceled. The client must have a request timeout.
func (a *Annotator) Run(ctx context.Context, client kubernetes.Interface) {
	started := a.Clock.Now()
	var applied *bool // nil while the pod's state is unknown
	for backoff.Sleep(ctx, a.Clock, reportPeriod) {
		until := a.until.Load()
		if until == nil && a.Clock.Since(started) < startupGrace {
			continue
		}
		protected := until != nil && a.Clock.Now().Before(*until)
		if applied != nil && *applied == protected {
			continue
		}
		if err := a.apply(ctx, client, protected); err != nil {
			applied = nil
			a.backOff(ctx, err)
			continue
		}
		if protected || applied != nil {
			a.Logger.Info("Changed the node pod's protection from autoscalers", "protected", protected)
		}
		applied = &protected
		a.warned = false
	}
}

func (a *Annotator) apply(ctx context.Context, client kubernetes.Interface, protected bool) error {
	for key, value := range annotations {
		pod := corev1apply.Pod(a.Pod.Name, a.Pod.Namespace)
		if protected {
			pod.WithAnnotations(map[string]string{key: value})
		}
		_, err := client.CoreV1().Pods(a.Pod.Namespace).Apply(ctx, pod, metav1.ApplyOptions{FieldManager: "tombolo-" + path.Base(key)})
		setByUser := apierrors.HasStatusCause(err, metav1.CauseTypeFieldManagerConflict)
		if err != nil && !setByUser {
			return fmt.Errorf("applying the annotation %s: %w", key, err)
		}
	}
	return nil
}

// backOff reports a failed request, and waits until the next one is due.
func (a *Annotator) backOff(ctx context.Context, err error) {
	if !apierrors.IsForbidden(err) && !apierrors.IsInvalid(err) && !apierrors.IsBadRequest(err) {
		a.Logger.Debug("Failed to annotate the node pod, will retry", "error", err)
		backoff.Sleep(ctx, a.Clock, retryPeriod)
		return
	}
	if !a.warned {
		a.Logger.Warn("The node pod may not annotate itself, so an autoscaler can interrupt the host's protected pods",
			"pod", a.Pod.String(), "error", err, "remedy", "let the pool's service account patch this pod; see docs/rbac.md")
	}
	a.warned = true
	backoff.Sleep(ctx, a.Clock, deniedPeriod)
}
