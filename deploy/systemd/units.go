// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package systemd

import (
	_ "embed" // for go:embed
	"regexp"
)

// HostUnit is tombolo-host.service.
//
//go:embed tombolo-host.service
var HostUnit string

// JoinedDropIn is the drop-in of HostUnit for a host that joined with a token.
//
//go:embed joined.conf
var JoinedDropIn string

// PoolUnit is tombolo-pool.service, which leaves a pool at a power-off, and joins it again at the next boot.
//
//go:embed tombolo-pool.service
var PoolUnit string

// PoolUnitVariable is set for the commands of PoolUnit. It is no flag, because the host may revert to release 0.11, which would reject one.
const PoolUnitVariable = "TOMBOLO_POOL_UNIT"

// StopAtPowerOff returns the ExecStop setting of PoolUnit with another shell script, which runs only if the machine powers off or halts.
// The script must contain no single quote.
func StopAtPowerOff(script string) string {
	condition := regexp.MustCompile(`(?m)^ExecStop=.*\\$`).FindString(PoolUnit)
	return condition + "\n  " + script + "'"
}

// ContainerdUnit is tombolo-containerd.service, the containerd instance of "tombolo host install".
//
//go:embed tombolo-containerd.service
var ContainerdUnit string

// JoinUnit is tombolo-join.service, which runs a pending join at each boot until it has ended.
//
//go:embed tombolo-join.service
var JoinUnit string
