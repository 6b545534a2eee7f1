// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/tombolo-dev/tombolo/provider/check"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// skewedVersion is the version of a binary that is outside the supported skew.
const skewedVersion = "v99.0.0"

// protocolRangeLines matches the source lines that define the supported protocol range.
var protocolRangeLines = regexp.MustCompile(`(?m)^(\t(?:oldest|newest)Protocol = )\d+$`)

// skewedBinary builds a future binary whose protocol range does not overlap the current one. It is otherwise identical.
func (e *environment) skewedBinary(t *testing.T) string {
	t.Helper()
	source, err := filepath.Abs(filepath.Join(repository, "host/remote/protocol.go"))
	must(t, err)
	text, err := os.ReadFile(source)
	must(t, err)
	if n := len(protocolRangeLines.FindAll(text, -1)); n != 2 {
		t.Fatalf("%s has %d lines of protocols that are spoken, want the oldest and the newest", source, n)
	}
	dir := t.TempDir()
	replaced, overlay, binary := filepath.Join(dir, "protocol.go"), filepath.Join(dir, "overlay.json"), filepath.Join(dir, "tombolo")
	must(t, os.WriteFile(replaced, protocolRangeLines.ReplaceAll(text, []byte("${1}1000")), 0o600))
	replace, err := json.Marshal(map[string]any{"Replace": map[string]string{source: replaced}})
	must(t, err)
	must(t, os.WriteFile(overlay, replace, 0o600))
	cmd := e.cluster.Command(t.Context(), "go", "build", "-trimpath", "-overlay", overlay, "-ldflags", "-X main.version="+skewedVersion, "-o", binary, "./cmd/tombolo")
	cmd.Dir, cmd.Env = repository, append(cmd.Env, "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return binary
}

// TestUnsupportedVersionSkewIsRejected lets either end be the one that is too old. Both ends name it and the required version, and
// reconnect after the upgrade. Pods keep running meanwhile.
func TestUnsupportedVersionSkewIsRejected(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	e := require(t)
	far := e.skewedBinary(t)
	s := e.ownSite(t, "strait")
	k := on(t, s)
	held := k.hold(k.create(k.pod("anchored", `trap "exit 0" TERM; echo running; sleep 1d & while :; do wait; done`, everlasting)))

	for _, tc := range []struct {
		old, remedy string
		replace     func(t *testing.T, binary string)
	}{
		{"host", "upgrade tombolo host to " + skewedVersion, s.switchNode},
		{"node", "upgrade tombolo node to " + skewedVersion, s.switchHost},
	} {
		t.Run("the "+tc.old+" is too old", func(t *testing.T) {
			tc.replace(t, far)
			why := fmt.Sprintf("unsupported version skew, the %s is too old", tc.old)
			awaitLinkDown(t, s, "tombolo "+skewedVersion+" with protocol 1000", why, tc.remedy)
			awaitLog(t, s.nodeProc, why)
			awaitLog(t, s.hostProc, "Rejected a node with an incompatible version")
			reason := regexp.MustCompile(regexp.QuoteMeta(why) + ": the node runs .+, the host runs .+; " + regexp.QuoteMeta(tc.remedy))
			eventually(t, usual, "the reason and the remedy in the host's log", func() error {
				if !reason.MatchString(s.hostLog(t)) {
					return fmt.Errorf("no line matches %q", reason)
				}
				return nil
			})
			runCheck(t, e.cluster.Command, cmp.Or(s.nodeBinary, e.binary), s.nodeCommand[1:]...).found("link", check.Failed, why, tc.remedy)

			tc.replace(t, e.binary)
			must(t, s.awaitReady(t.Context()))
			k.part(t).requireUnchanged(held)
		})
	}
}
