// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package addons tests unmodified cluster add-ons against the chart, installed with a pool. The host is behind NAT, and
// has no CNI plugins and no route to the cluster's pods. The tests need the build tag addons, and the parts that their target provides:
//
//	make e2e-addons
//	make e2e-addons ARGS='-run TestAddons/Ray'
//
// metrics-server, kube-network-policies, local-path-provisioner and the Secrets Store CSI Driver are installed from the manifests or
// charts in their Go modules. The other manifests are in testdata.
// The tests assemble all images, and every node's default gateway is the testbed's internet, which forwards nothing.
//
// kube-network-policies needs CONFIG_NFT_QUEUE, which not every kernel has, so its node is a machine of package vm. For the same
// reason, each NFS test has two such machines: the host, and an ordinary node that also runs the kernel's NFS server.
package addons
