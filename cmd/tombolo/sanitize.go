// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"regexp"
	"strings"

	"github.com/containerd/errdefs"

	"github.com/tombolo-dev/tombolo/link/join"
)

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
