// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package networkpb holds the generated code of NetworkService, the protocol of the pod network and the cluster network. The image
// mirror uses the messages of its tunnels too.
package networkpb
