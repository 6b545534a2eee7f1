// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strconv"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	coordinationclient "k8s.io/client-go/kubernetes/typed/coordination/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/util/retry"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/feature/upgrade"
	"github.com/tombolo-dev/tombolo/internal/util/chartlease"
)

// Annotations of the Lease. The chart does not set the record, so helm upgrade and helm rollback keep it. It repeats the other
// two on a ConfigMap of the same name, because a GitOps tool may not apply the Lease.
const (
	annotationRecord   = "tombolo.dev/host-upgrades"
	annotationLimit    = "tombolo.dev/max-parallel-host-upgrades"
	annotationSoakTime = "tombolo.dev/host-upgrade-soak-time"
)

// rollout is one node's access to the record in the Lease. Without a Lease, the node has the record to itself.
type rollout struct {
	leases       coordinationclient.LeaseInterface
	configMaps   corev1client.ConfigMapInterface
	clock        clock.PassiveClock
	started      time.Time
	lease        types.NamespacedName
	node, target string
	// own is the node's turn and soakTime the Lease's, as of the last update. loaded is set once an update has succeeded.
	own      turn
	soakTime time.Duration
	loaded   bool
}

// connect sets the API client. It is called again after each restart of the component.
func (r *rollout) connect(client kubernetes.Interface, clk clock.PassiveClock) {
	r.leases, r.configMaps = client.CoordinationV1().Leases(r.lease.Namespace), client.CoreV1().ConfigMaps(r.lease.Namespace)
	r.clock, r.started = clk, clk.Now()
}

// load finds the turn that an earlier process left. It drops a turn for another version.
func (r *rollout) load(ctx context.Context) error {
	return r.update(ctx, func(rec *record) turn {
		if own := rec.Turns[r.node]; own.Target == r.target {
			return own
		}
		return turn{}
	})
}

// set replaces the node's turn, but does not renew a suspect turn that an operator has removed.
func (r *rollout) set(ctx context.Context, t turn) error {
	return r.update(ctx, func(rec *record) turn {
		renews := t.Phase == suspect && r.own.Phase == suspect
		if renews && rec.Turns[r.node] == (turn{}) {
			return turn{}
		}
		return t
	})
}

// advance takes or renews a turn in phase p. If there is an obstacle, it gives up the turn instead. A suspect turn stays one.
func (r *rollout) advance(ctx context.Context, p phase, now time.Time) (obstacle status, err error) {
	err = r.update(ctx, func(rec *record) turn {
		obstacle = rec.obstacle(r.node, r.target, now)
		if own := rec.Turns[r.node]; own.Phase == suspect && own.Target == r.target {
			return own.renewed(r.target, suspect, now)
		}
		if obstacle != (status{}) {
			return turn{}
		}
		return newTurn(r.target, p, now)
	})
	if obstacle.state == upgrade.Stopped {
		obstacle.message += fmt.Sprintf(". See %s on the named Nodes. To continue regardless, run: kubectl -n %s annotate lease %s %s-",
			upgrade.AnnotationMessage, r.lease.Namespace, r.lease.Name, annotationRecord)
	}
	return obstacle, err
}

// update stores the turn that next returns, with a compare-and-swap. It may call next several times.
func (r *rollout) update(ctx context.Context, next func(*record) turn) error {
	if r.lease.Name == "" {
		r.own, r.loaded = next(&record{limit: 1, Turns: map[string]turn{r.node: r.own}}), true
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	var own turn
	err := retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		lease, settings, err := r.read(ctx)
		if err != nil {
			return err
		}
		rec, err := parseRecord(lease, settings)
		if err != nil {
			return err
		}
		r.soakTime = rec.soakTime
		own = next(rec)
		if own == rec.Turns[r.node] {
			return nil
		}
		turns := map[string]turn{}
		maps.Copy(turns, rec.Turns)
		if own == (turn{}) {
			delete(turns, r.node)
		} else {
			turns[r.node] = own
		}
		text, _ := json.Marshal(record{Version: recordVersion, Turns: turns}) // these types always encode
		metav1.SetMetaDataAnnotation(&lease.ObjectMeta, annotationRecord, string(text))
		_, err = r.leases.Update(ctx, lease, metav1.UpdateOptions{})
		return err
	})
	if err != nil {
		return fmt.Errorf("using the Lease %s of --host-upgrade-lease: %w", r.lease, err)
	}
	r.own, r.loaded = own, true
	return nil
}

// read returns the Lease and the annotations that hold the settings. If the chart's ConfigMap is readable, its settings apply, and a
// missing Lease is created.
func (r *rollout) read(ctx context.Context) (_ *coordinationv1.Lease, settings map[string]string, _ error) {
	config, err := r.configMaps.Get(ctx, r.lease.Name, metav1.GetOptions{})
	if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err) {
		return nil, nil, err
	}
	configured := err == nil && metav1.HasAnnotation(config.ObjectMeta, annotationLimit)
	lease, err := r.leases.Get(ctx, r.lease.Name, metav1.GetOptions{})
	if configured && apierrors.IsNotFound(err) {
		lease, err = r.create(ctx, chartlease.Owner{Kind: "ConfigMap", ObjectMeta: config.ObjectMeta})
	}
	switch {
	case err != nil:
		return nil, nil, err
	case configured:
		return lease, config.Annotations, nil
	}
	return lease, lease.Annotations, nil
}

// create returns a new Lease, or the one that another node has just created.
func (r *rollout) create(ctx context.Context, owner chartlease.Owner) (*coordinationv1.Lease, error) {
	empty := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Name: r.lease.Name}}
	lease, err := chartlease.Create(ctx, r.leases, empty, owner, r.clock.Since(r.started))
	if apierrors.IsAlreadyExists(err) {
		return r.leases.Get(ctx, r.lease.Name, metav1.GetOptions{})
	}
	return lease, err
}

func parseRecord(lease *coordinationv1.Lease, settings map[string]string) (*record, error) {
	limit, err := strconv.Atoi(cmp.Or(settings[annotationLimit], "1"))
	if err != nil || limit < 0 {
		return nil, fmt.Errorf("the annotation %s must be a number of hosts", annotationLimit)
	}
	soakTime, err := time.ParseDuration(cmp.Or(settings[annotationSoakTime], defaultSoakTime.String()))
	if err != nil || soakTime < 0 {
		return nil, fmt.Errorf("the annotation %s must be a duration, such as 5m", annotationSoakTime)
	}
	rec := &record{limit: limit, soakTime: soakTime}
	if text, ok := lease.Annotations[annotationRecord]; ok && (json.Unmarshal([]byte(text), rec) != nil || rec.Version != recordVersion) {
		return nil, fmt.Errorf("the annotation %s is damaged or was written by a newer release: remove it", annotationRecord)
	}
	return rec, nil
}
