// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	hoststatus "github.com/tombolo-dev/tombolo/internal/hostd/status"
	"github.com/tombolo-dev/tombolo/test/framework"
)

func TestHostStatusWithoutOfflineOperation(t *testing.T) {
	t.Parallel()
	f := framework.NewFixture(t, framework.StartOnSelectedLink(t))
	f.RequireHostProcess()
	pod := f.AwaitPodReady(f.CreatePod(f.NewPod("listed", "exec sleep 3600", framework.WithGracePeriod(0))))
	run := func(flags ...string) string {
		out, err := f.Host.Exec(f.Context(), f.Env.Binary, append([]string{
			"host", "status", "--containerd", f.Host.ContainerdSocket(), "--root", f.RootDir(),
		}, flags...)...)
		framework.Must(t, err)
		return out
	}
	var status hoststatus.Status
	framework.Must(t, json.Unmarshal([]byte(run("-o", "json")), &status))
	if status.Link.State != hoststatus.LinkConnected || !strings.HasPrefix(status.Link.Node, "node "+pod.Spec.NodeName+" ") ||
		status.OfflineEngine.State != hoststatus.EngineDisabled || status.Checkpoint.Exists || len(status.Warnings) > 0 {
		t.Errorf("status: %+v", status)
	}
	row := regexp.MustCompile(`(?m)^` + pod.Namespace + ` +listed +Running +0 +no$`)
	if text := run(); !row.MatchString(text) {
		t.Errorf("no row matches %s in:\n%s", row, text)
	}
}
