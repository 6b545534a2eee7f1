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

const (
	// maxExcerpt is the byte limit of Excerpt. It fits a known_hosts line with an 8192-bit RSA key, and is small compared with
	// the 256 KiB limit on an object's annotations.
	maxExcerpt = 2 << 10
	// excerptEnd is the number of bytes that Excerpt keeps from the end of the text.
	excerptEnd = 300
	gap        = " … "
)

// Excerpt applies Printable and cuts the middle out of a long text. Both ends are kept because a wrapped error starts with the
// operation and often ends with the remedy.
func Excerpt(text string) string {
	if len(text) > maxExcerpt {
		begin, end := text[:maxExcerpt-excerptEnd-len(gap)], text[len(text)-excerptEnd:]
		text = strings.ToValidUTF8(begin, "") + gap + strings.ToValidUTF8(end, "")
	}
	return Printable(text)
}

// ShortError wraps err in an error whose message is sanitized by Short. It returns err itself if the message needs no change.
func ShortError(err error) error { return sanitize(err, Short) }

// ExcerptError is like ShortError but uses Excerpt.
func ExcerptError(err error) error { return sanitize(err, Excerpt) }

func sanitize(err error, clean func(string) string) error {
	if err == nil {
		return nil
	}
	full := err.Error()
	text := clean(full)
	if text == full {
		return err
	}
	return &sanitizedError{text: text, err: err}
}

// sanitizedError replaces the message of the error that it wraps.
type sanitizedError struct {
	text string
	err  error
}

// Error returns the sanitized message.
func (s *sanitizedError) Error() string { return s.text }

// Unwrap returns the original error.
func (s *sanitizedError) Unwrap() error { return s.err }
