// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

const (
	redacted = "REDACTED"
	// minRepeated is the length from which a removed value is also removed from free text. A shorter one would match ordinary words.
	minRepeated = 8
)

var (
	// privatePath matches the fields in which users put credentials. Annotations can hold a copy of the whole spec.
	privatePath = regexp.MustCompile(`/(env|httpHeaders)/value$|/(command|args)$|/(annotations|volumeAttributes|flexVolume/options)/`)
	// freeTextPath matches the fields that can quote a private one, such as the event of a failed hook.
	freeTextPath = regexp.MustCompile(`/message$|/hostLog$`)
	// credential matches a JWT, or the value after an authorization scheme, a URL's user or a telling key. Group 1 is the context.
	credential = regexp.MustCompile(`(?i)\beyJ[\w-]+\.[\w-]+\.[\w-]*|` +
		`(\b(?:bearer|basic) |://[^/\s:@]+:|(?:token|passw(?:or)?d|secret|signature|credential|key)(?:=|":) ?)(?:"[^"]*"|[^\s"&@]+)`)
)

// redact removes credentials from a tree of toTree, in place.
func redact(tree any) {
	var removed []string
	rewrite(tree, "", func(path, text string) string {
		// The patterns come first, because a removed value such as "password" could be their context.
		text = credential.ReplaceAllString(printable(text), "${1}"+redacted)
		if !privatePath.MatchString(path) || strings.Contains(path, "/annotations/tombolo.dev/") {
			return text
		}
		if len(text) >= minRepeated {
			removed = append(removed, text)
		}
		return redacted
	})
	slices.SortFunc(removed, func(a, b string) int { return cmp.Compare(len(b), len(a)) }) // one value may start with another
	var pairs []string
	for _, text := range removed {
		pairs = append(pairs, text, redacted)
	}
	repeated := strings.NewReplacer(pairs...)
	rewrite(tree, "", func(path, text string) string {
		if freeTextPath.MatchString(path) {
			return repeated.Replace(text)
		}
		return text
	})
}
