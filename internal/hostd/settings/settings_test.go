// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"reflect"
	"testing"

	"github.com/spf13/pflag"
)

func TestSiteCIDRMustBeAUnicastNetwork(t *testing.T) {
	for cidr, valid := range map[string]bool{
		"": true, "192.168.1.0/24": true, "192.168.1.7/24": true, "fd00:5::/64": true,
		"192.168.1.7": false, "192.168.1.7/32": false, "0.0.0.0/0": false, "127.0.0.0/8": false, "fe80::/64": false,
		"::ffff:10.0.0.0/104": false, "10.0.0.0/8,192.168.0.0/16": false,
	} {
		s := Default()
		s.SiteCIDR = cidr
		if problems := s.Check(); valid != (len(problems) == 0) {
			t.Errorf("--site-cidr %q: got the problems %v", cidr, problems)
		}
	}
}

func TestArgsCarryEverySetting(t *testing.T) {
	want := Settings{
		LogMaxSize: "-1", LogMaxFiles: 9, ImageHigh: 70, ImageLow: 0, CredentialProviderConfig: "/a b", CredentialProviderBinDir: "/bin",
		RegistryConfigDir: "/certs.d", Plugins: false, SiteCIDR: "192.168.1.0/24",
	}
	args := want.Args()
	if fields := reflect.TypeFor[Settings]().NumField(); len(args) != fields {
		t.Errorf("%d settings have the arguments %q: each needs a flag, and a value in this test", fields, args)
	}
	var got Settings
	fs := pflag.NewFlagSet("", pflag.ContinueOnError)
	got.AddFlags(fs, "")
	if err := fs.Parse(args); err != nil || got != want {
		t.Errorf("%q gives %+v, %v", args, got, err)
	}
}

func TestDefaultsAreValidAndNeedNoArguments(t *testing.T) {
	for _, size := range []string{Default().LogMaxSize, "10240Ki"} {
		s := Default()
		s.LogMaxSize = size
		if args, problems := s.Args(), s.Check(); len(args) > 0 || len(problems) > 0 {
			t.Errorf("size %s: arguments %q, problems %v", size, args, problems)
		}
	}
}
