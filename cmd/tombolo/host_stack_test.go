// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import "testing"

func TestSiteCIDRMustBeAUnicastNetwork(t *testing.T) {
	for cidr, valid := range map[string]bool{
		"": true, "192.168.1.0/24": true, "192.168.1.7/24": true, "fd00:5::/64": true,
		"192.168.1.7": false, "192.168.1.7/32": false, "0.0.0.0/0": false, "127.0.0.0/8": false, "fe80::/64": false,
		"::ffff:10.0.0.0/104": false, "10.0.0.0/8,192.168.0.0/16": false,
	} {
		if problems := (&siteOptions{cidr}).check(); valid != (len(problems) == 0) {
			t.Errorf("--site-cidr %q: got the problems %v", cidr, problems)
		}
	}
}
