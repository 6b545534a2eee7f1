// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"context"
	"fmt"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/util/backoff"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// snapshot is the copy of an entry that one sync uses without the lock.
type snapshot struct {
	uid  types.UID
	name types.NamespacedName
	// seen is the latest observed copy of the Pod. known is the same copy if a patch can be based on it, and nil otherwise.
	seen, known *v1.Pod
	behind      time.Time
	status      v1.PodStatus
	version     uint64
	changed     time.Time
	finished    bool
}

// result is the outcome of a sync. If err is nil and gone is false, the API server has accepted the snapshot's version.
type result struct {
	// api is the Pod as stored in the API server, or nil if it was not read.
	api      *v1.Pod
	withheld bool
	// more is set if part of the status was held back for a follow-up write; see keepTerminated.
	more bool
	// gone is set if no Pod with the UID exists, and deleted if this sync deleted it.
	gone, deleted bool
	err           error
}

// sync writes one pod's status to the API server, and deletes the Pod object if it may be deleted.
func (m *Manager) sync(ctx context.Context, e *entry) {
	m.mu.Lock()
	s := snapshot{
		uid: e.uid, name: e.name, seen: e.api, known: e.known(m.opts.Clock.Now()), behind: e.behind,
		status: e.status, version: e.version, changed: e.changed, finished: e.finished,
	}
	if m.unreachable {
		s.status = asUnreachable(s.status)
	}
	e.changed = time.Time{}
	m.mu.Unlock()

	r := m.write(ctx, s)
	releasable := r.withheld && !m.opts.CouldHaveRunningContainers(s.uid)

	m.mu.Lock()
	defer m.mu.Unlock()
	e.syncing = false
	if ctx.Err() != nil || m.pods[e.uid] != e {
		return
	}
	log := m.opts.Logger.With("pod", e.name.String(), "uid", e.uid)
	switch {
	case r.deleted:
		log.Info("Deleted pod from the API server")
		delete(m.pods, e.uid)
	case r.gone && e.api != s.seen:
		m.enqueue(e) // the object appeared during the sync, as a mirror pod does after an initial NotFound
	case r.gone:
		log.Debug("Pod does not exist on the API server")
		e.gone = true
	case r.err != nil:
		if !s.changed.IsZero() {
			e.changed = s.changed
		}
		m.retry(e, r.err)
	default:
		m.accepted(e, s, r)
		if e.again || releasable || e.version > e.sent && e.due.IsZero() {
			m.enqueue(e)
		}
		if !e.behind.IsZero() {
			m.schedule(e, maxWatchLag)
		}
	}
}

// accepted updates the entry after a successful write.
func (m *Manager) accepted(e *entry, s snapshot, r result) {
	if e.failures > 1 {
		m.opts.Logger.Info("Updated pod status after retries", "pod", e.name.String(), "uid", e.uid, "failures", e.failures)
	}
	e.failures = 0
	if e.api == s.seen || !isOlder(r.api, e.api) { // a response supersedes the copy seen before the call, regardless of resourceVersion
		e.api = r.api
	}
	if r.api != s.known && e.behind.Equal(s.behind) {
		e.behind = time.Time{}
	}
	e.accepted = &r.api.Status
	e.withheld = r.withheld
	e.sent = s.version
	if !s.changed.IsZero() {
		m.metrics.syncDuration.Observe(m.opts.Clock.Since(s.changed).Seconds())
	}
	if r.more || e.differs() {
		m.schedule(e, observeDelay)
	}
}

// retry schedules the next attempt with backoff. Only the first failure in a series is a warning, and only if it is not a conflict.
func (m *Manager) retry(e *entry, err error) {
	if e.failures == 0 {
		e.backoff = backoff.Exponential(initialBackoff, maxBackoff)
	}
	e.failures++
	delay := e.backoff.Step()
	log := m.opts.Logger.With("pod", e.name.String(), "uid", e.uid, "failures", e.failures, "pause", delay, "error", err)
	if e.failures == 1 && !errdefs.IsConflict(err) {
		log.Warn("Failed to update pod status, retrying")
	} else {
		log.Debug("Failed to update pod status, retrying")
	}
	e.due = m.opts.Clock.Now().Add(delay)
}

// write patches the status based on the cached Pod. It reads the pod only if there is no usable copy or the copy is stale.
func (m *Manager) write(ctx context.Context, s snapshot) result {
	if s.known != nil {
		r := m.send(ctx, s, s.known)
		// PermissionDenied may mean that the pod was replaced by one of the same name on another node.
		if !errdefs.IsConflict(r.err) && !errdefs.IsPermissionDenied(r.err) {
			return r
		}
	}
	api, err := m.get(ctx, s)
	if err != nil {
		return m.failed("get", fmt.Errorf("reading the pod: %w", err))
	}
	if api.UID != s.uid {
		return result{gone: true}
	}
	return m.send(ctx, s, api)
}

// send patches the status and then deletes the Pod object if it may be deleted. The patch is conditional on api's
// resourceVersion; otherwise a concurrent change by another writer would be mistaken for the node's own.
func (m *Manager) send(ctx context.Context, s snapshot, api *v1.Pod) result {
	couldRun := m.opts.CouldHaveRunningContainers(s.uid)
	merged, withheld := merge(&api.Status, &s.status, couldRun, m.opts.Clock.Now())
	more := keepTerminated(api, merged)
	patched, err := m.patch(ctx, api, merged)
	if errdefs.IsInvalidArgument(err) && s.finished && podrules.Terminal(merged.Phase) {
		// A rejected status must not block the pod's deletion or a Job's completion forever.
		m.opts.Logger.Warn("API server rejected the status of a finished pod, sending only the phase",
			"pod", s.name.String(), "uid", s.uid, "error", err)
		patched, err = m.patch(ctx, api, onlyPhase(&api.Status, merged))
	}
	if err != nil {
		return m.failed("patch", fmt.Errorf("patching the status: %w", err))
	}
	api = patched
	if s.finished && !couldRun && api.DeletionTimestamp != nil && podrules.Terminal(api.Status.Phase) {
		if err := m.delete(ctx, s); err != nil {
			return m.failed("delete", fmt.Errorf("deleting the pod: %w", err))
		}
		return result{deleted: true}
	}
	return result{api: api, withheld: withheld, more: more}
}

// failed classifies an API error: NotFound means that the pod is gone, and anything else is retried. After a conflict, the retry
// reads the pod and detects a changed UID.
func (m *Manager) failed(operation string, err error) result {
	if errdefs.IsNotFound(err) {
		return result{gone: true}
	}
	m.metrics.apiErrors.WithLabelValues(operation).Inc()
	return result{err: err}
}

func (m *Manager) get(ctx context.Context, s snapshot) (*v1.Pod, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	return m.opts.Sink.GetPod(ctx, s.name.Namespace, s.name.Name)
}

// patch sets the pod's status, conditional on api's resourceVersion, and returns the updated pod.
func (m *Manager) patch(ctx context.Context, api *v1.Pod, to *v1.PodStatus) (*v1.Pod, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	return patchTo(ctx, m.opts.Sink, api, to)
}

func (m *Manager) delete(ctx context.Context, s snapshot) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	return m.opts.Sink.DeletePod(ctx, s.name, s.uid)
}
