// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package systemd

import _ "embed" // for go:embed

// HostUnit is tombolo-host.service.
//
//go:embed tombolo-host.service
var HostUnit string

// JoinedDropIn is the drop-in of HostUnit for a host that joined with a token.
//
//go:embed joined.conf
var JoinedDropIn string

// PoolUnit is tombolo-pool.service, which joins a pool at boot and leaves it at shutdown.
//
//go:embed tombolo-pool.service
var PoolUnit string

// ContainerdUnit is tombolo-containerd.service, the containerd instance of "tombolo host install".
//
//go:embed tombolo-containerd.service
var ContainerdUnit string

// JoinUnit is tombolo-join.service, which runs a pending join at each boot until it has ended.
//
//go:embed tombolo-join.service
var JoinUnit string
