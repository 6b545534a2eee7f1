// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/flowcontrol"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/lifecycle/internal/containermap"
)

// pullBackoff tracks the pull backoff and the last pull error per pod and image.
type pullBackoff struct {
	clock  clock.Clock
	delays *flowcontrol.Backoff
	// last holds the last failure of each image, as "<reason>: <message>".
	last containermap.Map[string]
}

func newPullBackoff(clk clock.Clock) *pullBackoff {
	delays := flowcontrol.NewBackOff(initialBackoff, maxBackoff)
	delays.Clock = clk
	return &pullBackoff{clock: clk, delays: delays}
}

// waiting reports whether the pod's pull of the image is in backoff, and returns the last failure.
func (b *pullBackoff) waiting(uid types.UID, image string) (last string, waiting bool) {
	if !b.delays.IsInBackOffSinceUpdate(backoffKey(uid, image), b.clock.Now()) {
		return "", false
	}
	return b.last.Get(uid, image), true
}

func (b *pullBackoff) failed(uid types.UID, image string, err *Error) {
	b.delays.Next(backoffKey(uid, image), b.clock.Now())
	b.last.Set(uid, image, err.WaitingReason()+": "+err.Error())
}

// forget drops the pod's backoff state.
func (b *pullBackoff) forget(uid types.UID) {
	for _, image := range b.last.Keys(uid) {
		b.delays.DeleteEntry(backoffKey(uid, image))
	}
	b.last.Forget(uid)
}

func backoffKey(uid types.UID, image string) string { return string(uid) + "_" + image }
