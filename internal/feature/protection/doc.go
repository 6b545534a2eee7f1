// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package protection recognizes the annotations with which a pod forbids its voluntary disruption. Its functions are pure.
package protection
