// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package usertext decodes text that a user saved with an editor or a shell.
package usertext

import (
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Decode converts UTF-8 or UTF-16 text that starts with a byte order mark to UTF-8 without the mark. It returns other data unchanged.
func Decode(data []byte) []byte {
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), data) // invalid UTF-16 becomes U+FFFD, so nothing can fail
	return text
}
