// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package dnsname

import (
	"regexp"
	"strings"
)

const maxLength = 253

// hostname is wider than a Kubernetes name: devices on a LAN often have upper-case letters and underscores in theirs.
var hostname = regexp.MustCompile(`^\w[\w-]*(\.\w[\w-]*)*\.?$`)

// IsHostname reports whether name is a hostname, with or without a final dot. Digits and dots alone are a mistyped IP address.
func IsHostname(name string) bool {
	return len(name) <= maxLength && hostname.MatchString(name) && strings.Trim(name, "0123456789.") != ""
}

// Normalize returns a hostname in lower case and without a final dot.
func Normalize(name string) string { return strings.ToLower(strings.TrimSuffix(name, ".")) }
