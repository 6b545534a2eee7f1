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

// diagnosticsFile has what was collected after failures. It is a file so that a run that panics or times out leaves it, too.
func (e *environment) diagnosticsFile() string {
	return filepath.Join(e.cluster.LogDir(), "diagnostics.log")
}

// diagnosef keeps what helps to understand a failure. That stays out of the test's own log, which thus ends with the reason of the
// failure. make e2e repeats those logs at its end, which is often all that is shown of a run on another machine.
// Tests may call it at the same time.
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

// printDiagnostics shows what diagnosef kept.
func (e *environment) printDiagnostics() {
	text, err := os.ReadFile(e.diagnosticsFile())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		fmt.Println(err)
	}
	fmt.Printf("%s", text)
}
