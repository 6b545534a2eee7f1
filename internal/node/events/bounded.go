// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package events

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/record"
)

// maxMessage is the limit in bytes for a message, which may quote the host. It leaves room for the 10 KiB of a probe's output.
const maxMessage = 16 * 1024

// bounded truncates the messages of a recorder.
type bounded struct{ next record.EventRecorder }

// Event implements record.EventRecorder.
func (b bounded) Event(object runtime.Object, kind, reason, message string) {
	b.next.Event(object, kind, reason, truncate(message))
}

// Eventf implements record.EventRecorder.
func (b bounded) Eventf(object runtime.Object, kind, reason, format string, args ...any) {
	b.Event(object, kind, reason, fmt.Sprintf(format, args...))
}

// AnnotatedEventf implements record.EventRecorder.
func (b bounded) AnnotatedEventf(object runtime.Object, annotations map[string]string, kind, reason, format string, args ...any) {
	b.next.AnnotatedEventf(object, annotations, kind, reason, "%s", truncate(fmt.Sprintf(format, args...)))
}

func truncate(message string) string {
	if len(message) <= maxMessage {
		return message
	}
	return strings.ToValidUTF8(message[:maxMessage], "")
}
