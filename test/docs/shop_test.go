// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/test/chart"
	"github.com/tombolo-dev/tombolo/test/prereq"
)

// renderShop renders the rollout guide's chart with the text of a values file.
func renderShop(t *testing.T, release, text string) error {
	example := filepath.Join(repository, "examples/shop")
	_, err := chart.Helm(t.Context(), "template", release, example, "--values", writeValues(t, text), "--set", "image=shop")
	return err
}

func TestShopRejectsTheValuesOfAnotherSite(t *testing.T) {
	if _, err := exec.LookPath("helm"); err != nil {
		prereq.Missing(t, err)
	}
	if err := renderShop(t, "shop-berlin", `site: "paris"`); err == nil || !strings.Contains(err.Error(), "check the values file") {
		t.Errorf("got %v, want a rejection", err)
	}
	if err := renderShop(t, "shop-berlin-mitte", `site: "Berlin_Mitte"`); err != nil {
		t.Error(err)
	}
}
