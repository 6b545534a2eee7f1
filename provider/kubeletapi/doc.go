// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package kubeletapi defines the types of provider.Options that configure the kubelet API. Package internal/node/kubeletserver serves it.
package kubeletapi
