// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testpool

import (
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/link/join"
)

// KubectlPlugin runs kubectl-tombolo through kubectl.
type KubectlPlugin struct {
	Fleet
	Bin string
}

// Run checks whether a command succeeds and that its output has a text, and returns that output.
func (f *KubectlPlugin) Run(t *testing.T, succeeds bool, text string, args ...string) string {
	t.Helper()
	cmd := f.Cluster.KubectlCommand(t.Context(), append([]string{"tombolo"}, args...)...)
	cmd.Env = append(cmd.Env, "PATH="+f.Bin)
	out, err := cmd.CombinedOutput()
	if (err == nil) != succeeds || !strings.Contains(string(out), text) {
		t.Fatalf("kubectl tombolo %v returned %v, want success=%t and %q:\n%s", args, err, succeeds, text, out)
	}
	t.Logf("kubectl tombolo %v:\n%s", args, join.Redact(string(out)))
	return string(out)
}
