// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// diagnosticsFile holds the diagnostics of failed tests. A file survives a run that panics or times out.
func (e *environment) diagnosticsFile() string {
	return filepath.Join(e.cluster.LogDir(), "diagnostics.log")
}

// diagnosef records diagnostics for a failure. They stay out of the test's own log, so that the log ends with the reason for the failure.
// make e2e repeats those logs at its end, which is often all that CI shows. It is safe for concurrent use.
func diagnosef(t *testing.T, format string, args ...any) {
	t.Helper()
	text := fmt.Sprintf(format, args...)
	file, err := os.OpenFile(suite.diagnosticsFile(), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err == nil {
		_, err = fmt.Fprintf(file, "after %s: %s\n", t.Name(), text)
		err = errors.Join(err, file.Close())
	}
	if err != nil {
		t.Logf("%v\n%s", err, text)
	}
}

// printDiagnostics prints the diagnostics that diagnosef recorded.
func (e *environment) printDiagnostics() {
	text, err := os.ReadFile(e.diagnosticsFile())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		fmt.Println(err)
	}
	fmt.Printf("%s", text)
}
