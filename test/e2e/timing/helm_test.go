// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package timing

import "time"

// hostExitTimeout is how soon a host process must exit after its connection closes. It is shorter than the idle timeout.
const hostExitTimeout = 10 * time.Second
