// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package caller

import (
	"context"
	"strings"
	"time"
)

// Info describes the node process behind a call. Its functions stay valid after the call, and are safe for concurrent use.
type Info struct {
	// Node and Process identify the caller for fencing. Node includes the name in the caller's certificate.
	Node, Process string
	// Fenced reports whether another node or a newer process has taken over the host.
	Fenced func() bool
	// LastSeen returns when the call's connection last received any data, or the zero time if that is unknown.
	LastSeen func() time.Time
}

// ReplacedMessage starts the error with which fencing rejects an older process of the owning node. Nodes depend on this text.
const ReplacedMessage = "this process was replaced by a newer process"

// IsReplaced reports whether a call failed because a newer process of the same node has taken over the host.
func IsReplaced(err error) bool {
	return err != nil && strings.Contains(err.Error(), ReplacedMessage)
}

type key struct{}

// NewContext returns a context that carries info.
func NewContext(ctx context.Context, info Info) context.Context {
	return context.WithValue(ctx, key{}, info)
}

// FromContext returns the Info of a call. Without one, the caller is anonymous and never fenced.
func FromContext(ctx context.Context) Info {
	if info, ok := ctx.Value(key{}).(Info); ok {
		return info
	}
	return Info{Fenced: func() bool { return false }, LastSeen: func() time.Time { return time.Time{} }}
}
