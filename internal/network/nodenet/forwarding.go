// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodenet

import "fmt"

// ForwardingRemedy explains how to open a firewall chain that Tombolo does not manage.
func ForwardingRemedy(chain string) string {
	return fmt.Sprintf("the host's firewall chain %q drops forwarded packets, so pods may not reach the internet: add the rules "+
		`'iifname "tombolo0" accept' and 'oifname "tombolo0" accept' to it`, chain)
}
