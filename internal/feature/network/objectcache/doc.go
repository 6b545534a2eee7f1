// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package objectcache runs the informers of the cluster network, for nodes and gateways. Every one of them caches every object, so the
// caches keep only the fields that the network needs. In particular, they keep no pod's environment variables.
//
// If the API server does not stream lists, as in Kubernetes 1.33, an informer lists 500 objects at a time and strips each page.
//
// # Memory
//
// This command fills the cache from a fake API server in another process. Each pod has two containers, five labels and 7 KB in protobuf.
//
//	GOMEMLIMIT=384MiB go test ./internal/feature/network/objectcache -v -pods 50000
//
// The Go heap peaks at 319 MiB, and 158 MiB stay live. A second list next to the cache, as after an expired watch, peaks at 403 MiB and
// leaves 296 MiB. With client-go's informer (-stock, without GOMEMLIMIT), the first list peaks at 1,523 MiB.
package objectcache
