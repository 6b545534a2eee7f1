// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"context"
	"maps"
	"time"

	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// StartWithin is the longest creation of a container that its start still follows in one batch. After a slower one, the engine checks
// again that the pod is wanted.
const StartWithin = time.Second

// Request requests an inspection after a successful RunPodSandbox, StartContainer, StopPodSandbox or ListPodSandbox. CreateContainer with a
// Request also starts the container. Other calls ignore it.
type Request struct {
	UID types.UID
	// Labels select the pod's sandboxes and containers.
	Labels map[string]string
	// Sent is a reading of the caller's clock from before the call.
	Sent time.Time
	// HostsFile, if not empty, is written as the pod's hosts file before CreateContainer starts the container.
	HostsFile []byte
	// Result belongs to the latest such call. It is empty if the call or the inspection failed, or if the transport cannot batch.
	Result
}

// Result is the runtime's state after a call.
type Result struct {
	// Sandbox is the status of the sandbox that RunPodSandbox created.
	Sandbox *runtimeapi.PodSandboxStatus
	// Pod is the whole pod after the other calls.
	Pod *Pod
	// CanStart is true if the host can create and start a container in one batch.
	CanStart bool
	// Started is true if CreateContainer has also called StartContainer, with the result StartErr. StartContainer with the same Request
	// then returns that result without a call.
	Started  bool
	StartErr error
}

type requestKey struct{}

// WithRequest returns a context whose calls are followed by an inspection of the pod, and the Request that receives the result.
func WithRequest(ctx context.Context, owner cri.Identity, uid types.UID, now time.Time) (context.Context, *Request) {
	r := NewRequest(owner.Labels(), uid, now)
	return NewContext(ctx, r), r
}

// NewRequest returns a Request for a pod whose owner has these labels.
func NewRequest(owner map[string]string, uid types.UID, now time.Time) *Request {
	r := &Request{UID: uid, Labels: map[string]string{cri.LabelPodUID: string(uid)}, Sent: now}
	maps.Copy(r.Labels, owner)
	return r
}

// NewContext returns a context whose calls carry r, which may be nil.
func NewContext(ctx context.Context, r *Request) context.Context {
	return context.WithValue(ctx, requestKey{}, r)
}

// RequestOf returns the context's Request, or nil.
func RequestOf(ctx context.Context) *Request {
	r, _ := ctx.Value(requestKey{}).(*Request)
	return r
}
