// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"os"
	"strings"
	"testing"
)

// UnitFile is the systemd unit of tombolo host.
const UnitFile = "deploy/systemd/tombolo-host.service"

// UnitCapabilities returns the wrapper command that runs a binary with only the capabilities that the unit grants.
func UnitCapabilities(t *testing.T) []string {
	t.Helper()
	data, err := os.ReadFile(RepositoryPath(UnitFile))
	Must(t, err)
	for line := range strings.Lines(string(data)) {
		if list, ok := strings.CutPrefix(strings.TrimSpace(line), "CapabilityBoundingSet="); ok {
			set := "-all"
			for capability := range strings.FieldsSeq(list) {
				set += ",+" + strings.ToLower(strings.TrimPrefix(capability, "CAP_"))
			}
			return []string{"setpriv", "--no-new-privs", "--inh-caps=-all", "--bounding-set=" + set}
		}
	}
	t.Fatalf("%s does not limit capabilities", UnitFile)
	return nil
}
