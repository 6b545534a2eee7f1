// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"context"
	"errors"
	"sync"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/tombolo-dev/tombolo/internal/protocol/liveness"
)

// timeoutHeader is the gRPC metadata key for ConnOptions.Timeout, which the host applies to its end of the connection.
const timeoutHeader = "tombolo-link-timeout"

// errSilent is the status of a call on a silent connection.
var errSilent = status.Error(codes.Unavailable, liveness.ErrSilent.Error())

// silence tracks whether a connection is silent, and cancels calls when it becomes so.
type silence struct {
	mu sync.Mutex
	// responsive is canceled while the connection is silent.
	responsive context.Context
	cancel     context.CancelFunc
}

func newSilence() *silence {
	s := &silence{}
	s.responsive, s.cancel = context.WithCancel(context.Background())
	return s
}

func (s *silence) set(silent bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if silent {
		s.cancel()
	} else if s.responsive.Err() != nil {
		s.responsive, s.cancel = context.WithCancel(context.Background())
	}
}

func (s *silence) current() context.Context {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.responsive
}

// bind returns a context that is also canceled when the connection becomes silent. The caller must call release.
func (s *silence) bind(ctx context.Context) (_ context.Context, release func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(s.current(), func() { cancel(liveness.ErrSilent) })
	return ctx, func() {
		stop()
		cancel(nil)
	}
}

// silenced returns errSilent instead of the error of a call whose context, from bind, was canceled by silence.
func silenced(ctx context.Context, err error) error {
	if err != nil && errors.Is(context.Cause(ctx), liveness.ErrSilent) {
		return errSilent
	}
	return err
}
