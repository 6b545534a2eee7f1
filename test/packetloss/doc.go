// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package packetloss makes the kernel drop the packets that reach TCP sockets of the test's own process. It changes no firewall.
package packetloss
