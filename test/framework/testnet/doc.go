// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package testnet has the fixtures for tests of the pod network: a cluster with a kubelet node, kube-proxy and CoreDNS, isolated
// hosts, and pods that run netprobe.
package testnet
