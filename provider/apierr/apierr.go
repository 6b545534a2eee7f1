// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package apierr

import "github.com/tombolo-dev/tombolo/internal/util/apierr"

// Classify adds an errdefs class to err, preserving its message and error chain. It returns nil, context errors, already
// classified errors and errors that match no class unchanged.
func Classify(err error) error { return apierr.Classify(err) }
