// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package objectcache runs the informers of the cluster network, for nodes and gateways. Every one of them caches every object, so the
// caches keep only the fields that the network needs. In particular, they keep no pod's environment variables.
package objectcache
