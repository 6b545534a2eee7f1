// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package kind tests make demo-kind on a real kind cluster, from a fresh clone of HEAD. Uncommitted changes are not tested.
//
// make e2e-kind needs no public registry and no installed engine. isolate.sh runs the test in namespaces of its own, with the Docker
// Engine of Debian 13 or, with ENGINE=podman, with Debian's podman. node-image.sh builds the node image from the testbed's parts, and the
// test serves all other images. That cluster has no kindnet, and its kube-proxy uses nftables.
//
// make e2e-kind-official runs the same test on the machine's Docker, with kind's official node image.
package kind
