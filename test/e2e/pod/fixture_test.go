// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pod

import "time"

// markTick is the resolution of marked: file times come from the kernel's coarse clock, which advances once per timer tick.
const markTick = 10 * time.Millisecond
