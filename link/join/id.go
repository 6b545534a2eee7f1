// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"encoding/hex"
	"fmt"
	"regexp"
	"strings"

	"github.com/containerd/errdefs"
)

// ParseID returns the token ID from an ID, a token or TOKEN@host:port. Errors are InvalidArgument and never quote input that is
// long enough to be a secret.
func ParseID(text string) (string, error) {
	id := text
	if rest, ok := strings.CutPrefix(text, tokenPrefix+"."); ok {
		id, _, _ = strings.Cut(rest, ".")
	}
	if isID(id) {
		return id, nil
	}
	if len(id) > hex.EncodedLen(idBytes) {
		return "", fmt.Errorf("invalid token ID: use an ID from tombolo token list: %w", errdefs.ErrInvalidArgument)
	}
	return "", fmt.Errorf("invalid token ID %q: use an ID from tombolo token list: %w", id, errdefs.ErrInvalidArgument)
}

func isID(text string) bool {
	id, err := hex.DecodeString(text)
	return err == nil && len(id) == idBytes && strings.ToLower(text) == text
}

// tokenPattern matches complete and truncated tokens.
var tokenPattern = regexp.MustCompile(`\b(` + tokenPrefix + `\.[0-9a-f]*)\.[A-Za-z0-9_.-]+`)

// Redact removes the secret part of every join token in text.
func Redact(text string) string { return tokenPattern.ReplaceAllString(text, "$1.…") }
