// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package probe

import (
	"context"

	"github.com/tombolo-dev/tombolo/internal/host"
)

// Try calls Run.
//
// Deprecated: Use Run.
func Try(ctx context.Context, req host.ProbeRequest) (*host.ProbeResult, error) { return Run(ctx, req) }
