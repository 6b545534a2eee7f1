// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletapi

// ClientAuthority is an alias of ClientCAProvider.
//
// Deprecated: Use ClientCAProvider.
type ClientAuthority = ClientCAProvider
