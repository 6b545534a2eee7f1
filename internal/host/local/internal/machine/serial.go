// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package machine

import (
	"slices"
	"strings"
)

// serialFiles are in the order of preference. The product's number is the one on the case. ARM boards have a device tree instead of DMI.
var serialFiles = []string{
	"sys/class/dmi/id/product_serial", "sys/class/dmi/id/chassis_serial", "sys/class/dmi/id/board_serial", "proc/device-tree/serial-number",
}

// placeholderSerials are what firmware reports if the vendor has set no number, in lower case.
var placeholderSerials = []string{
	"to be filled by o.e.m.", "default string", "system serial number", "chassis serial number", "base board serial number",
	"not specified", "not applicable", "unknown", "none", "n/a", "0123456789", "123456789", "1234567890",
}

// serialNumber returns the first serial number that is no placeholder, or "".
func (r *Reader) serialNumber() string {
	for _, path := range serialFiles {
		serial := r.readFirst(path)
		if strings.Trim(serial, "0.- ") != "" && !slices.Contains(placeholderSerials, strings.ToLower(serial)) {
			return serial
		}
	}
	return ""
}
