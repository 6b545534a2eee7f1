// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package backoff configures wait.Backoff, the backoff type of client-go, for retry loops that never give up. A backoff per key
// that expires, as for CrashLoopBackOff, uses client-go's flowcontrol.Backoff instead.
package backoff
