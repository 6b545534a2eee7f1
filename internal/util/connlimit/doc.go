// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package connlimit limits the number of connections that have not authenticated yet, so that idle or hostile peers cannot lock
// out legitimate ones. It knows nothing about the protocol or how peers authenticate.
//
// A Limiter is safe for concurrent use and starts no goroutines.
package connlimit
