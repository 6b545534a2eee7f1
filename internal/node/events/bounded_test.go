// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package events

import (
	"strings"
	"testing"

	"k8s.io/client-go/tools/record"
)

func TestMessagesAreBounded(t *testing.T) {
	fake, long := record.NewFakeRecorder(3), strings.Repeat("x", 2*maxMessage)
	recorder := bounded{fake}
	recorder.Event(nil, "Warning", "Failed", long)
	recorder.Eventf(nil, "Warning", "Failed", "%s", long)
	recorder.AnnotatedEventf(nil, nil, "Warning", "Failed", "%s", long)
	for range 3 {
		if got := strings.Count(<-fake.Events, "x"); got != maxMessage {
			t.Errorf("the message has %d bytes, want %d", got, maxMessage)
		}
	}
}
