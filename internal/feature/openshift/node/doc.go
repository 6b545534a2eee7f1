// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package node keeps OpenShift's own DaemonSets off the host. They tolerate all taints, and manage or expect a machine that OpenShift has
// installed. Their operators wait until the pods are available, so one pod that cannot run blocks the upgrades of the whole cluster.
//
// Such a pod is substituted like that of a networking agent, but whatever the host's network. A pod that has started is never stopped.
// Package agents has the list. It follows the manifests in the operators' repositories under https://github.com/openshift.
package node
