// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package clusters tests Tombolo as a guest in the clusters that people have: with the README's commands on kubeadm and behind
// Konnectivity, and against the rules that k3s, kindnet, Calico and Cilium apply to a Node. Those four do not run here, but the
// suite cilium has a real Cilium.
package clusters
