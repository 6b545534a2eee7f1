// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log/slog"

	"github.com/spf13/pflag"

	"github.com/tombolo-dev/tombolo/internal/link/pki"
)

// Values of --output.
const (
	outputText = "text"
	outputJSON = "json"
)

// outputFormat is the --output flag.
type outputFormat struct{ name string }

func (o *outputFormat) addFlag(fs *pflag.FlagSet) {
	fs.StringVarP(&o.name, "output", "o", outputText, "output format: text or json")
}

func (o *outputFormat) check() []error {
	return errorIf(o.name != outputText && o.name != outputJSON, "--output %q: must be %s or %s", o.name, outputText, outputJSON)
}

func (o *outputFormat) json() bool { return o.name == outputJSON }

func printJSON(w io.Writer, value any) error {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	return encoder.Encode(value)
}

// warnExposed prints a warning for each of the key files and directories that all users of this machine can access.
func (p *process) warnExposed(paths ...string) {
	for _, exposure := range pki.Exposed(paths...) {
		_, _ = fmt.Fprintf(p.stderr, "Warning: %s\n", exposure) // a failed warning must not fail the command
	}
}

// logExposed logs a warning for each of the key files and directories that all users of this machine can access.
func logExposed(logger *slog.Logger, paths ...string) {
	for _, exposure := range pki.Exposed(paths...) {
		logger.Warn("Private key has insecure permissions", "reason", exposure.What, "remedy", exposure.Remedy)
	}
}

// keysOfJoinDir returns the join directory and the keys in it, or nil if dir is empty.
func keysOfJoinDir(dir string) []string {
	if dir == "" {
		return nil
	}
	return append(pki.KeysIn(dir), dir)
}
