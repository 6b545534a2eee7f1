// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"os"
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/test/repo"
)

// UnitFile is the systemd unit of tombolo host.
const UnitFile = "deploy/systemd/tombolo-host.service"

// UnitCapabilities returns the wrapper command that runs a binary with only the capabilities that the unit grants.
func UnitCapabilities(t *testing.T) []string {
	t.Helper()
	data, err := os.ReadFile(repo.Path(UnitFile))
	Must(t, err)
	for line := range strings.Lines(string(data)) {
		if list, ok := strings.CutPrefix(strings.TrimSpace(line), "CapabilityBoundingSet="); ok {
			set := []string{"-all"}
			for capability := range strings.FieldsSeq(list) {
				set = append(set, "+"+strings.ToLower(strings.TrimPrefix(capability, "CAP_")))
			}
			return []string{"setpriv", "--no-new-privs", "--inh-caps=-all", "--bounding-set=" + strings.Join(set, ",")}
		}
	}
	t.Fatalf("%s does not limit capabilities", UnitFile)
	return nil
}
