// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package remote

// Recognize calls CheckServerPreface.
//
// Deprecated: Use CheckServerPreface.
func Recognize(data []byte) error { return CheckServerPreface(data) }
