// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package settings

import "github.com/spf13/pflag"

// Changed returns the flags of the settings that differ from their defaults, sorted by name.
func (s *Settings) Changed() (changed []*pflag.Flag) {
	var bound Settings
	fs := pflag.NewFlagSet("", pflag.ContinueOnError)
	bound.AddFlags(fs, "")
	bound = *s
	if d := Default(); s.logBytes() == d.logBytes() { // a size has several spellings
		bound.LogMaxSize = d.LogMaxSize
	}
	fs.VisitAll(func(f *pflag.Flag) {
		if f.Value.String() != f.DefValue {
			changed = append(changed, f)
		}
	})
	return changed
}

// Args returns the arguments that give "tombolo host" these settings.
func (s *Settings) Args() (args []string) {
	for _, f := range s.Changed() {
		args = append(args, "--"+f.Name+"="+f.Value.String())
	}
	return args
}
