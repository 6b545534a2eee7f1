// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package rootmount puts the host's root directory on a shared mount. Without one, the mounts that a CSI driver creates in its
// container do not reach the host.
package rootmount
