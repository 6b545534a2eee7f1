// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podworker

import (
	"context"
	"log/slog"
	"maps"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
)

// Options configure New. Cache, Clock and Logger are required.
type Options struct {
	Cache Cache
	Clock clock.WithTicker
	// LinkDown returns an error while the host is unreachable. It must not block, and may be nil.
	LinkDown func() error
	// Warn records the kubelet's FailedSync event when a pod's runtime status cannot be determined. It may be nil.
	Warn       func(pod *v1.Pod, reason, message string)
	Logger     *slog.Logger
	Registerer prometheus.Registerer
	// Jitter returns a number in [0,1) that is used to spread retries. It may be nil.
	Jitter func() float64
}

// Workers manages the workers of all pods.
type Workers struct {
	ctx     context.Context // bounds every worker goroutine; Update takes no context.
	steps   Steps
	opts    Options
	metrics *metrics

	wg     sync.WaitGroup
	mu     sync.Mutex
	byUID  map[types.UID]*worker
	synced bool
}

// worker is the state of one pod. All fields except wake are guarded by Workers.mu.
type worker struct {
	uid     types.UID
	state   state
	pending *Update
	// pod is the latest known spec. For an orphan, pod is nil and runtime is set.
	pod        *v1.Pod
	runtime    *RuntimePod
	restart    bool               // the pod was added again, with the same UID, while terminating
	begun      bool               // the first step has started
	lastError  string             // of the last step, or "" if it succeeded
	cancelStep context.CancelFunc // cancels the running step; nil between steps
	wake       chan struct{}
}

// New returns Workers with no pods. They may be queried at once, also by the steps, but Start must precede the first Update.
func New(o Options) *Workers {
	if o.Jitter == nil {
		o.Jitter = rand.Float64
	}
	return &Workers{opts: o, metrics: newMetrics(o.Registerer), byUID: map[types.UID]*worker{}}
}

// Start supplies the steps. It must be called only once. When ctx is canceled, all workers stop and containers keep running.
func (w *Workers) Start(ctx context.Context, steps Steps) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ctx, w.steps = ctx, steps
}

// Wait blocks until all workers have exited, which they do once their context is canceled.
func (w *Workers) Wait() { w.wg.Wait() }

// Update passes an update to the pod's worker, which it starts if necessary. It never blocks. Updates for a finished pod are dropped.
func (w *Workers) Update(u Update) {
	now := w.opts.Clock.Now()
	u.linkDown = u.forced() && w.opts.LinkDown != nil && w.opts.LinkDown() != nil
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.ctx.Err() != nil {
		return
	}
	wk, known := w.byUID[u.uid()]
	if !known {
		wk = &worker{uid: u.uid(), wake: make(chan struct{}, 1)}
		w.byUID[wk.uid] = wk
	}
	if u.Type == Create && !wk.state.terminatingAt.IsZero() {
		wk.restart = true
		return
	}
	if wk.state.finished {
		return
	}
	wk.mergeSpec(&u)
	if !known && u.terminal() && !w.opts.Cache.MayRun(wk.uid) {
		wk.state.initTerminated(now)
	}
	change := wk.state.apply(&u, wk.pod, now)
	wk.pending = &u
	if change.becameTerminating {
		w.opts.Logger.Info("Pod termination requested", "uid", wk.uid, "by", u.Type.String(), "grace", wk.state.grace.Period)
	}
	if (change.becameTerminating || change.shortened) && wk.cancelStep != nil {
		wk.cancelStep()
	}
	if !known {
		w.wg.Go(func() { w.run(wk) })
	}
	wakeup.Send(wk.wake)
}

// mergeSpec stores the update's spec. If the update has none, it inherits the spec that the worker already knows.
func (wk *worker) mergeSpec(u *Update) {
	switch {
	case u.Pod != nil:
		wk.pod = u.Pod
	case wk.pod != nil:
		u.Pod = wk.pod
	default:
		wk.runtime = u.Runtime
	}
}

// Forget drops the finished pods that are not in desired. It must only be called with a complete desired set.
func (w *Workers) Forget(desired sets.Set[types.UID]) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.synced = true
	maps.DeleteFunc(w.byUID, func(uid types.UID, wk *worker) bool {
		return !desired.Has(uid) && wk.state.finished
	})
	w.metrics.setWorking(w.byUID, desired)
}

// TakeRestartable drops and returns the finished pods that are desired and were added again, with the same UID, while they were
// terminating. The caller can then create new workers for them.
func (w *Workers) TakeRestartable(desired sets.Set[types.UID]) (again []types.UID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for uid, wk := range w.byUID {
		if desired.Has(uid) && wk.restart && wk.state.finished {
			delete(w.byUID, uid)
			again = append(again, uid)
		}
	}
	return again
}

// retryDelay returns the jittered delay until the pod's next step.
func (w *Workers) retryDelay(phase Phase, err error, now time.Time) time.Duration {
	return time.Duration(float64(baseDelay(phase, err, now)) * (1 + w.opts.Jitter()/2))
}
