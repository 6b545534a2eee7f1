// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package network tests the pod network and the gateway, against a kubelet node, kube-proxy and CoreDNS.
package network
