// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package sshdial

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha1" //nolint:gosec // the known_hosts format hashes names with HMAC-SHA1
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/knownhosts"
)

// maxKnownHostsBytes is the size limit of one known_hosts file.
const maxKnownHostsBytes = 16 << 20

// The markers that can start a known_hosts line.
const (
	noMarker      = ""
	markerCA      = "@cert-authority"
	markerRevoked = "@revoked"
)

// knownEntry is a usable line of a known_hosts file.
type knownEntry struct {
	marker string
	key    ssh.PublicKey
	file   string
	line   int
}

// knownLine holds the fields of a line, without its comment. Missing fields are empty.
type knownLine struct{ marker, hosts, keyType, key string }

// read adds the lines of a file. Like OpenSSH it skips unusable lines, with two exceptions: a revocation for this server must not
// be lost, and a file with only unusable lines is the wrong file.
func (h *knownHost) read(file string) error {
	content, err := readKnownHosts(file)
	if err != nil {
		return err
	}
	var firstProblem error
	usable, number := false, 0
	for text := range strings.Lines(content) {
		number++
		line := splitKnownLine(text)
		if line == (knownLine{}) {
			continue
		}
		list, applies := h.listFor(line)
		if list == nil && usable {
			continue
		}
		key, err := line.parseKey()
		if err == nil {
			if usable = true; list != nil {
				*list = append(*list, knownEntry{marker: line.marker, key: key, file: file, line: number})
			}
			continue
		}
		if firstProblem != nil && !applies {
			continue
		}
		err = fmt.Errorf("%s:%d: %w", file, number, err)
		if applies && line.marker == markerRevoked {
			return err
		}
		if firstProblem = cmp.Or(firstProblem, err); applies {
			h.skipped = cmp.Or(h.skipped, err)
		}
	}
	if usable {
		return nil
	}
	return firstProblem
}

// listFor returns the list that a line belongs in, or nil, and whether the line names the server.
func (h *knownHost) listFor(line knownLine) (list *[]knownEntry, applies bool) {
	switch {
	case matchesHosts(line.hosts, h.name):
		list, applies = &h.entries, true
	case h.name != h.hostname && matchesHosts(line.hosts, h.hostname):
		list, applies = &h.portless, true
	}
	if line.marker == markerRevoked {
		list = &h.revoked
	}
	return list, applies
}

func readKnownHosts(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	var content strings.Builder
	if _, err := io.Copy(&content, io.LimitReader(file, maxKnownHostsBytes+1)); err != nil {
		return "", err
	}
	if content.Len() > maxKnownHostsBytes {
		return "", fmt.Errorf("%s is larger than the limit of %d MiB: keep only the lines for the host and its jump hosts (ssh-keygen -F HOST)", path, maxKnownHostsBytes>>20)
	}
	return content.String(), nil
}

// splitKnownLine returns the zero value for a blank line or a comment.
func splitKnownLine(text string) (line knownLine) {
	fields := []*string{&line.hosts, &line.keyType, &line.key}
	text = strings.Trim(text, " \t\r\n")
	switch {
	case strings.HasPrefix(text, "#"):
		return line
	case strings.HasPrefix(text, "@"):
		fields = append([]*string{&line.marker}, fields...)
	}
	for field := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == ' ' || r == '\t' }) {
		if *fields[0], fields = field, fields[1:]; len(fields) == 0 {
			break
		}
	}
	return line
}

var (
	errUnknownMarker = errors.New("the marker must be @cert-authority or @revoked")
	errKnownHostsKey = errors.New("the line must have host patterns, a supported key type and the base64-encoded key, as ssh-keyscan prints them")
)

func (l knownLine) parseKey() (ssh.PublicKey, error) {
	if l.marker != noMarker && l.marker != markerCA && l.marker != markerRevoked {
		return nil, errUnknownMarker
	}
	blob, err := base64.StdEncoding.DecodeString(l.key)
	if err != nil {
		return nil, errKnownHostsKey
	}
	key, err := ssh.ParsePublicKey(blob)
	if err != nil || l.keyType != key.Type() && !slices.Contains(algorithmsOf(key.Type()), l.keyType) {
		return nil, errKnownHostsKey
	}
	return key, nil
}

// matchesHosts reports whether the host field of a line, a hash or a list of patterns, matches a lower-case name.
func matchesHosts(field, name string) bool {
	if hashed, ok := strings.CutPrefix(field, "|1|"); ok {
		encodedSalt, hash, _ := strings.Cut(hashed, "|")
		salt, err := base64.StdEncoding.DecodeString(encodedSalt)
		mac := hmac.New(sha1.New, salt)
		mac.Write([]byte(name))
		return err == nil && hash == base64.StdEncoding.EncodeToString(mac.Sum(nil))
	}
	matched := false
	for pattern := range strings.SplitSeq(strings.ToLower(field), ",") {
		pattern, negated := strings.CutPrefix(pattern, "!")
		// Normalize also admits the spellings host:2222 and [host]:22, which OpenSSH does not know.
		if wildcard(pattern, name) || strings.Contains(pattern, ":") && wildcard(knownhosts.Normalize(pattern), name) {
			if negated {
				return false
			}
			matched = true
		}
	}
	return matched
}

// wildcard matches text against a pattern with * and ?. It backtracks only to the last *, so no pattern takes exponential time.
func wildcard(pattern, text string) bool {
	p, t, star, resume := 0, 0, -1, 0
	for t < len(text) {
		switch {
		case p < len(pattern) && pattern[p] == '*':
			star, resume = p, t
			p++
		case p < len(pattern) && (pattern[p] == '?' || pattern[p] == text[t]):
			p, t = p+1, t+1
		case star >= 0:
			resume++
			p, t = star+1, resume
		default:
			return false
		}
	}
	return strings.TrimLeft(pattern[p:], "*") == ""
}
