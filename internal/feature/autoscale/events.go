// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"context"
	"log/slog"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/record"
)

const (
	// podEventsPerStep limits the events for pods. The others get theirs in later steps.
	podEventsPerStep = 50
	// podEventPeriod is the time after which an unchanged verdict is repeated, so that its event does not expire.
	podEventPeriod = 30 * time.Minute
)

// events publishes decisions. Only notify is safe for concurrent use.
type events struct {
	recorder record.EventRecorder
	logger   *slog.Logger
	// subject is the ConfigMap. The driver's stderr goes there, and not to the namespaces of the pods.
	subject  *v1.ObjectReference
	reported map[types.UID]report
}

type report struct {
	message string
	at      time.Time
}

// startEvents returns events that are written until ctx is canceled.
func startEvents(ctx context.Context, o Options) *events {
	broadcaster := record.NewBroadcaster(record.WithContext(ctx), record.WithCorrelatorOptions(record.CorrelatorOptions{
		// By default, a burst of machines or a failing driver would use up the ConfigMap's share and suppress all other events.
		SpamKeyFunc: func(e *v1.Event) string { return string(e.InvolvedObject.UID) + e.Reason }, QPS: 1.0 / 60,
	}))
	broadcaster.StartRecordingToSink(&corev1client.EventSinkImpl{Interface: o.Client.CoreV1().Events(metav1.NamespaceAll)})
	return &events{
		recorder: broadcaster.NewRecorder(scheme.Scheme, v1.EventSource{Component: "tombolo-autoscaler", Host: o.Pool}),
		logger:   o.Logger,
		subject: &v1.ObjectReference{
			APIVersion: "v1",
			Kind:       "ConfigMap",
			Namespace:  o.Secret.Namespace,
			Name:       o.Secret.Name + objectSuffix,
		},
	}
}

func (e *events) notify(n notice) {
	if n.kind == v1.EventTypeWarning {
		e.logger.Warn("Autoscaler warning", "reason", n.reason, "message", n.message)
	} else {
		e.logger.Info("Autoscaler decision", "reason", n.reason, "message", n.message)
	}
	e.recorder.Event(e.subject, n.kind, n.reason, n.message)
}

func (e *events) driverWarning(message string) {
	e.notify(notice{v1.EventTypeWarning, "DriverWarning", message})
}

// explain publishes the verdicts that are new, under cluster-autoscaler's reasons. Pods without any event come first.
func (e *events) explain(now time.Time, verdicts []verdict) {
	previous, budget := e.reported, podEventsPerStep
	e.reported = make(map[types.UID]report, len(verdicts))
	for _, repeat := range []bool{false, true} {
		for _, v := range verdicts {
			last, known := previous[v.pod.UID]
			if known != repeat {
				continue
			}
			if budget > 0 && (last.message != v.message || now.Sub(last.at) >= podEventPeriod) {
				reason := "NotTriggerScaleUp"
				if v.starting {
					reason = "TriggeredScaleUp"
				}
				e.recorder.Event(v.pod, v1.EventTypeNormal, reason, v.message)
				last, known, budget = report{v.message, now}, true, budget-1
			}
			if known {
				e.reported[v.pod.UID] = last
			}
		}
	}
}
