// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"strings"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/record"

	"github.com/tombolo-dev/tombolo/internal/util/apierr"
)

const (
	reasonNotProtected = "NodePodNotProtected"
	// eventPeriod repeats an event before the API server expires it.
	eventPeriod = 30 * time.Minute
	// chartDenial is part of the message of the chart's admission policy, for an update that changes more than the two annotations.
	chartDenial = "may change only its annotations"
)

// remedyFor returns "" for an error that needs no administrator. Only the message distinguishes RBAC from admission, and a webhook may
// choose any status code.
func remedyFor(err error) string {
	switch message := err.Error(); {
	case strings.Contains(message, chartDenial):
		return "exclude the node pod from the mutating admission policy or webhook that adds changes to each update"
	case strings.Contains(message, "cannot patch resource"):
		return "let the pool's service account patch this pod; see docs/rbac.md"
	case apierr.IsDenied(err), strings.Contains(message, "webhook"):
		return "exclude the node pod from the admission policy or webhook that rejects the update"
	}
	return ""
}

// denialEvents records a denial on the pods whose protection it defeats.
type denialEvents struct {
	recorder record.EventRecorder
	last     map[types.UID]denialEvent
}

type denialEvent struct {
	message string
	at      time.Time
}

// update records the denial on each pod that has not recently received it. denial is "" if there is none.
func (e *denialEvents) update(pods []*v1.Pod, denial string, now time.Time) {
	previous := e.last
	e.last = map[types.UID]denialEvent{}
	if denial == "" {
		return
	}
	for _, pod := range pods {
		event := previous[pod.UID]
		if event.message != denial || now.Sub(event.at) >= eventPeriod {
			e.recorder.Event(pod, v1.EventTypeWarning, reasonNotProtected, denial)
			event = denialEvent{message: denial, at: now}
		}
		e.last[pod.UID] = event
	}
}
