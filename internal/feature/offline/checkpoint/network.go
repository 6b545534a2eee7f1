// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package checkpoint

import "github.com/tombolo-dev/tombolo/internal/feature/network/snapshot"

// Network is the entry from which the offline engine restores the pod network.
type Network = snapshot.Network
