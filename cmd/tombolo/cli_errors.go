// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/containerd/errdefs"
	"github.com/spf13/pflag"

	"github.com/tombolo-dev/tombolo/internal/link/join"
	"github.com/tombolo-dev/tombolo/internal/util/safetext"
)

const (
	// maxErrorLines and maxErrorLineBytes keep a large invalid input from flooding the terminal.
	maxErrorLines     = 50
	maxErrorLineBytes = 8 << 10
)

// urlQuery matches the query of a URL, which may hold a token.
var urlQuery = regexp.MustCompile(`(://[^\s?"]*\?)[^\s"]+`)

// errorLines prepares an error for display, with one problem per line, without control characters and without credentials.
func errorLines(err error, args []string, flags *pflag.FlagSet) []string {
	text := err.Error()
	// Errors from other packages repeat paths and addresses unquoted, where a newline would look like the start of another problem.
	for _, input := range inputs(args, flags) {
		if strings.Contains(input, "\n") && strings.TrimSpace(input) != "" {
			text = strings.ReplaceAll(text, input, safetext.Escape(input))
		}
	}
	lines := strings.Split(text, "\n")
	if more := len(lines) - maxErrorLines; more > 1 {
		lines = append(lines[:maxErrorLines], fmt.Sprintf("%d more problems are not shown", more))
	}
	for i, line := range lines {
		if line = safetext.Escape(urlQuery.ReplaceAllString(sanitize(line), "$1…")); len(line) > maxErrorLineBytes {
			line = safetext.Excerpt(line)
		}
		lines[i] = line
	}
	return lines
}

// inputs returns the arguments, the flag names in them, and the flag values from all sources.
func inputs(args []string, flags *pflag.FlagSet) []string {
	all := slices.Clone(args)
	for _, arg := range args {
		name, _, _ := strings.Cut(arg, "=")
		all = append(all, name)
	}
	flags.VisitAll(func(f *pflag.Flag) {
		if list, ok := f.Value.(pflag.SliceValue); ok {
			items := list.GetSlice()
			all = append(all, items[:min(len(items), maxErrorLines)]...)
		} else {
			all = append(all, f.Value.String())
		}
	})
	return all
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

// prefixLines prepends prefix to each line of err's message.
func prefixLines(prefix string, err error) string {
	return prefix + strings.ReplaceAll(err.Error(), "\n", "\n"+prefix)
}
