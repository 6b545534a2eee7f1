// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"cmp"
	"encoding/base64"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/tombolo-dev/tombolo/internal/util/safetext"
	"github.com/tombolo-dev/tombolo/lifecycle/image/keyring"
)

const (
	redacted = "[redacted]"
	// minSettingLength keeps settings such as "1" or "true" from being redacted wherever they occur.
	minSettingLength = 5

	secretWords = `(?i:passw(?:or)?d|secret|token|key|credentials?|signature)` //nolint:gosec // a pattern, not a credential
)

var (
	secretName = regexp.MustCompile(secretWords)
	// labeledSecret matches a label in its first group, followed by the secret: an assignment, a JSON field or an HTTP
	// authorization. After a bare colon only "password" counts, because wrapped errors read like "getting token: reason".
	labeledSecret = regexp.MustCompile(`(` + secretWords + `\w*(?:=|"\s*:\s*)|(?i:passw(?:or)?d:|bearer|authorization: basic)\s+)(?:"[^"]*"|'[^']*'|\S+)`)
	urlPassword   = regexp.MustCompile(`(://[^\s/:@]+:)[^\s/]+@`)
	// longWord matches text that is long enough to be a cloud key or token.
	longWord = regexp.MustCompile(`[\w+/=~.-]{20,}`)
)

// secretsOf returns the forms in which a credential's password may appear in a message.
func secretsOf(c keyring.Credential) []string {
	if c.Password == "" {
		return nil
	}
	return []string{c.Password, url.QueryEscape(c.Password), base64.StdEncoding.EncodeToString([]byte(c.Username + ":" + c.Password))}
}

// knownSecrets returns the values that the plugin's stderr must not reveal: its last passwords, its configured environment, and
// the arguments and inherited variables whose names suggest a secret.
func (p *plugin) knownSecrets() []string {
	var secrets []string
	for _, variable := range p.config.Env {
		secrets = append(secrets, variable.Value)
	}
	for _, setting := range slices.Concat(os.Environ(), p.config.Args) {
		if name, value, _ := strings.Cut(setting, "="); secretName.MatchString(name) {
			secrets = append(secrets, value)
		}
	}
	for i := 1; i < len(p.config.Args); i++ {
		if flag := p.config.Args[i-1]; strings.HasPrefix(flag, "-") && !strings.Contains(flag, "=") && secretName.MatchString(flag) {
			secrets = append(secrets, p.config.Args[i])
		}
	}
	secrets = slices.DeleteFunc(secrets, func(value string) bool { return len(value) < minSettingLength })
	if last := p.lastSecrets.Load(); last != nil {
		secrets = append(secrets, *last...)
	}
	return secrets
}

// redact replaces each of the secrets, which must not be empty, in text.
func redact(text string, secrets []string) string {
	var pairs []string
	// The longest secret goes first, because a shorter one may be its prefix.
	for _, secret := range slices.SortedFunc(slices.Values(secrets), func(a, b string) int { return cmp.Compare(len(b), len(a)) }) {
		pairs = append(pairs, secret, redacted)
	}
	return strings.NewReplacer(pairs...).Replace(text)
}

// sanitizeStderr returns a one-line excerpt of a plugin's stderr without the known secrets and without anything that looks like one.
func sanitizeStderr(text string, secrets []string) string {
	text = labeledSecret.ReplaceAllString(redact(text, secrets), "${1}"+redacted)
	text = urlPassword.ReplaceAllString(text, "${1}"+redacted+"@")
	text = longWord.ReplaceAllStringFunc(text, func(word string) string {
		if looksRandom(word) {
			return redacted
		}
		return word
	})
	return safetext.Excerpt(strings.Join(strings.Fields(text), " "))
}

// looksRandom tells keys and tokens from identifiers such as AccessDeniedException: they contain digits or are very long.
func looksRandom(word string) bool {
	const longestIdentifier = 39 // an AWS secret access key has 40 characters and may lack digits
	return len(word) > longestIdentifier || strings.ContainsAny(word, "0123456789")
}
