// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package autoscale tests the autoscaler and the burst policy. The machines of its cloud are testbed hosts.
package autoscale
