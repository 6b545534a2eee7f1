// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/json"
	"fmt"
	"io"
	"os"

	"github.com/spf13/pflag"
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

func (o *outputFormat) check() error {
	if o.name != outputText && o.name != outputJSON {
		return fmt.Errorf("--output %q: must be %s or %s", o.name, outputText, outputJSON)
	}
	return nil
}

func (o *outputFormat) json() bool { return o.name == outputJSON }

func printJSON(w io.Writer, value any) error {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	return encoder.Encode(value)
}

// isFile reports whether path is a regular file.
func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}
