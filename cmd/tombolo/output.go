// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/json"
	"io"
	"os"
	"regexp"
	"strings"

	"github.com/containerd/errdefs"
	"github.com/spf13/pflag"

	"github.com/tombolo-dev/tombolo/link/join"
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

// isFile reports whether path is a regular file.
func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// passwords matches the password in a URL. It accepts any non-space character, because the URL may be malformed.
var passwords = regexp.MustCompile(`(://[^\s:/@]*):\S*@`)

// sanitize prepares one line of an error for display. It strips the errdefs class suffix and redacts passwords and join tokens,
// which errors about the command line may echo.
func sanitize(line string) string {
	for _, class := range []error{errdefs.ErrInvalidArgument, errdefs.ErrFailedPrecondition} {
		line = strings.TrimSuffix(line, ": "+class.Error())
	}
	return join.Redact(passwords.ReplaceAllStringFunc(line, func(found string) string {
		if strings.HasSuffix(found, ":password@") {
			return found // a placeholder in a usage hint
		}
		return passwords.ReplaceAllString(found, "$1:…@")
	}))
}
