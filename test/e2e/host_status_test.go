// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	hoststatus "github.com/tombolo-dev/tombolo/internal/hostd/status"
)

func TestHostStatusWithoutOfflineOperation(t *testing.T) {
	k := on(t, require(t).calm)
	k.requireHostProcess()
	pod := k.awaitPodReady(k.create(k.pod("listed", "exec sleep 3600", grace(0))))
	run := func(flags ...string) string {
		out, err := k.host.Exec(k.Context(), k.env.binary, append([]string{
			"host", "status", "--containerd", k.host.ContainerdSocket(), "--root", k.rootDir(),
		}, flags...)...)
		must(t, err)
		return out
	}
	var status hoststatus.Status
	must(t, json.Unmarshal([]byte(run("-o", "json")), &status))
	if status.Link.State != hoststatus.LinkConnected || !strings.HasPrefix(status.Link.Node, "node "+pod.Spec.NodeName+" ") ||
		status.OfflineEngine.State != hoststatus.EngineDisabled || status.Checkpoint.Exists || len(status.Warnings) > 0 {
		t.Errorf("status: %+v", status)
	}
	row := regexp.MustCompile(`(?m)^` + pod.Namespace + ` +listed +Running +0 +no$`)
	if text := run(); !row.MatchString(text) {
		t.Errorf("no row matches %s in:\n%s", row, text)
	}
}
