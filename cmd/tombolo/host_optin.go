// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"time"

	"github.com/spf13/pflag"

	"github.com/tombolo-dev/tombolo/cmd/tombolo/settings"
	hostsettings "github.com/tombolo-dev/tombolo/internal/hostd/settings"
)

// optInSettings are the host settings for which the installer has flags.
var optInSettings = []string{hostsettings.SiteCIDRFlag, hostsettings.RegistryConfigFlag}

// optInFlags are the installer's flags that the service gets, and that a repeated installation keeps.
var optInFlags = append([]string{allowUpgradesFlag, blockMetadataFlag, offlineMaxFlag, "offline-key-file"}, optInSettings...)

// resolveOptIns sets o.optIns. A flag is stored even if it withdraws an opt-in, because it must override the config file and
// /etc/tombolo/environment. Without the flag, the installed value is kept, unless the config file that is named now has the key.
func (o *hostJoinOptions) resolveOptIns(flags *pflag.FlagSet, p *process) error {
	installed, err := p.system.Environment()
	if err != nil {
		return err
	}
	inConfig := hostFlags(o.config, nil)
	if keyFile := settings.EnvName("offline-key-file"); installed[keyFile] == "" { // derived below, and not a withdrawal
		delete(installed, keyFile)
	}
	o.optIns = map[string]string{}
	for _, name := range optInFlags {
		variable := settings.EnvName(name)
		if flags.Changed(name) {
			o.optIns[variable] = flags.Lookup(name).Value.String()
		} else if value, stored := installed[variable]; stored && !inConfig.Changed(name) {
			o.optIns[variable] = value
		}
	}
	if flags.Changed(allowUpgradesFlag) {
		o.optIns[consentVariable] = setByOwner
	} else if setBy := installed[consentVariable]; setBy != "" && !inConfig.Changed(allowUpgradesFlag) {
		o.optIns[consentVariable] = setBy
	}
	// The host rejects a key file without offline operation.
	switch limit, err := time.ParseDuration(o.optIns[settings.EnvName("offline-max")]); {
	case err == nil && limit == 0:
		o.optIns[settings.EnvName("offline-key-file")] = ""
	case err == nil:
		o.offline.max = limit
	case inConfig.Changed("offline-max") && inConfig.Lookup("offline-max").Value.String() == "0s":
		delete(o.optIns, settings.EnvName("offline-key-file"))
	}
	return nil
}
