// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"regexp"
	"slices"
	"strings"
)

// invitationInText matches a token, even a truncated one, with an optional address. The address ends at a quote, a shell operator, or
// anything that is not printable ASCII.
var invitationInText = regexp.MustCompile(`(tombolo1\.[\w.-]+)(?:["']?(@)["']?([^[:^graph:]"'\x60\\,;&|<>(){}]*))?`)

// findInvitation returns the TOKEN@HOST:PORT or the token in text, which may be a whole command in UTF-8 or UTF-16. If text has no
// token, it is returned without surrounding spaces, for the parser to reject.
func findInvitation(text string) (string, error) {
	var found []string
	// An invitation is ASCII, which UTF-16 pads with zero bytes in either byte order.
	for _, match := range invitationInText.FindAllStringSubmatch(strings.ReplaceAll(text, "\x00", ""), -1) {
		found = append(found, strings.Join(match[1:], ""))
	}
	switch found = slices.Compact(found); len(found) {
	case 0:
		return strings.TrimSpace(text), nil
	case 1:
		return found[0], nil
	default:
		return "", errors.New("the input has more than one join token or address: keep only one")
	}
}
