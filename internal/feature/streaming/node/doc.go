// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package node dials the runtime's streaming server through a resumable tunnel, or through HostService.Dial if the link has no lanes.
// It follows container logs through the same tunnel.
//
// A Dialer is not a component, because its connections must outlive the component.Restart that follows offline operation.
package node
