// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package safetext

import (
	"strings"
	"unicode"
)

// maxShort is the number of bytes that Short keeps.
const maxShort = 300

// Printable replaces each non-printable character, such as a newline or a terminal escape, with a space.
func Printable(text string) string { return replaceUnless(unicode.IsPrint, text) }

// ASCII is like Printable but also replaces non-ASCII characters, which are not allowed in an HTTP header.
func ASCII(text string) string {
	return replaceUnless(func(r rune) bool { return r <= unicode.MaxASCII && unicode.IsPrint(r) }, text)
}

func replaceUnless(allowed func(rune) bool, text string) string {
	return strings.Map(func(r rune) rune {
		if !allowed(r) {
			return ' '
		}
		return r
	}, text)
}

// Short applies Printable and truncates the text, so that a peer cannot flood a log or a message.
func Short(text string) string {
	if len(text) > maxShort {
		text = strings.ToValidUTF8(text[:maxShort], "") + "…"
	}
	return Printable(text)
}
