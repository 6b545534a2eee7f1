// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"fmt"
	"maps"
	"strings"

	"github.com/spf13/pflag"

	"github.com/tombolo-dev/tombolo/cmd/tombolo/settings"
	"github.com/tombolo-dev/tombolo/internal/feature/pool/joinscript"
	hostservice "github.com/tombolo-dev/tombolo/internal/hostd/service"
)

// hasService reports whether this machine has an earlier installation, which may be its owner's own unit.
func (p *process) hasService() bool {
	return p.system.Installed() || p.system.HasUnit(hostservice.HostUnit)
}

// dropPoolDefaults unsets the flags that only the pool's profile has set, if the machine has an earlier installation. The owner's
// restrictions may be in several files, or in the omission of a flag, and the profile's flags would override all of them.
func (p *process) dropPoolDefaults(flags *pflag.FlagSet) error {
	if !p.hasService() {
		return nil
	}
	defaults, _ := p.lookupEnv(joinscript.DefaultsVariable)
	for _, name := range joinscript.Defaulted(defaults, p.args) {
		flag := flags.Lookup(name)
		if flag == nil {
			continue
		}
		if err := flag.Value.Set(flag.DefValue); err != nil {
			return fmt.Errorf("resetting --%s: %w", name, err)
		}
		flag.Changed = false
	}
	return nil
}

// keepConfig restores the installed service's --config, whose file may name a host policy, unless the flag is set.
func (p *process) keepConfig(flags *pflag.FlagSet) error {
	installed, err := p.system.Environment()
	if err != nil || flags.Changed("config") {
		return err
	}
	return flags.Lookup("config").Value.Set(installed[settings.EnvName("config")])
}

// reportRestrictions prints the restrictions that a repeated installation keeps. o.optIns and o.config must be final.
func (o *hostJoinOptions) reportRestrictions(flags *pflag.FlagSet, p *process) error {
	if !p.hasService() {
		return nil
	}
	service, err := o.serviceFlags(p)
	if err != nil {
		return err
	}
	var kept []string
	for _, name := range []string{allowUpgradesFlag, "offline-max", "policy"} {
		value := service.Lookup(name).Value.String()
		unrestricted := value == "true" || value == ""
		if !unrestricted && !flags.Changed(name) {
			kept = append(kept, "--"+name+"="+value)
		}
	}
	if len(kept) > 0 {
		_, err = fmt.Fprintf(p.stdout, "Keeping the restrictions of the installed service: %s\n", strings.Join(kept, " "))
	}
	return err
}

// serviceFlags returns the flags of "tombolo host" with the values that the service will have.
func (o *hostJoinOptions) serviceFlags(p *process) (*pflag.FlagSet, error) {
	environment, err := p.system.OwnerEnvironment()
	if err != nil {
		return nil, err
	}
	maps.Copy(environment, o.optIns)
	sources := settings.Sources{LookupEnv: func(name string) (string, bool) {
		value, ok := environment[name]
		return value, ok
	}}
	if file, err := settings.Read(cmp.Or(o.config, environment[settings.EnvName("config")])); err == nil {
		sources.File = file
	}
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	new(hostOptions).addFlags(flags)
	_, _ = settings.Apply(flags, sources) // the service reports invalid settings
	return flags, nil
}
