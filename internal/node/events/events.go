// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package events

import (
	"context"
	"log/slog"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/record"
)

// component is the kubelet's event source component.
const component = "kubelet"

// Start returns a recorder that writes the events of one node through client and logs them at debug level. The caller must call stop.
// Events recorded afterwards are dropped.
func Start(ctx context.Context, client corev1client.EventsGetter, node string, logger *slog.Logger) (_ record.EventRecorder, stop func()) {
	broadcaster := record.NewBroadcaster(record.WithContext(ctx))
	broadcaster.StartEventWatcher(func(e *v1.Event) {
		logger.Debug("Event", "kind", e.InvolvedObject.Kind, "namespace", e.InvolvedObject.Namespace,
			"name", e.InvolvedObject.Name, "type", e.Type, "reason", e.Reason, "message", e.Message)
	})
	broadcaster.StartRecordingToSink(&corev1client.EventSinkImpl{Interface: client.Events(metav1.NamespaceAll)})
	recorder := broadcaster.NewRecorder(scheme.Scheme, v1.EventSource{Component: component, Host: node})
	return bounded{recorder}, broadcaster.Shutdown
}
