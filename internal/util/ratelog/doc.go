// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package ratelog is a rate-limited logger for messages that a remote peer can trigger, such as rejected connections. After a
// burst it drops messages, and the next logged message carries the number dropped. Use a metric for exact counts.
//
// A Logger is safe for concurrent use.
package ratelog
