// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package provider

// CSIPolicy restricts the host's CSI drivers. Each entry is a name, or a prefix that ends in "*". The zero value allows every driver and
// topology key.
type CSIPolicy struct {
	// Drivers, if not empty, are the only drivers that may register and receive volumes.
	Drivers []string
	// RestrictTopology limits the labels that a driver adds to the Node to the well-known topology keys, those in the driver's own
	// domain, and TopologyKeys.
	RestrictTopology bool
	TopologyKeys     []string
}
