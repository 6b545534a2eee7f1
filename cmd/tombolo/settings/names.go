// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"slices"
	"strings"
	"unicode"
)

const envPrefix = "TOMBOLO_"

// reserved lists the flags that have no config key. All except help and version have an environment variable.
var reserved = []string{"config", "force", "help", "output", "timeout", "version"}

// acronyms are the words in flag names that are capitalized in config keys, as in Kubernetes configuration files.
var acronyms = map[string]string{
	"ca": "CA", "dns": "DNS", "id": "ID", "ip": "IP", "pids": "PIDs", "qos": "QOS", "ssh": "SSH", "tls": "TLS", "url": "URL",
}

// EnvName returns the environment variable for a flag.
func EnvName(flag string) string {
	return envPrefix + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// Key returns the config key for a flag, or "" if the flag has none.
func Key(flag string) string {
	if slices.Contains(reserved, flag) {
		return ""
	}
	words := strings.Split(flag, "-")
	for i, word := range words {
		switch {
		case i == 0:
		case acronyms[word] != "":
			words[i] = acronyms[word]
		case word != "":
			words[i] = strings.ToUpper(word[:1]) + word[1:]
		}
	}
	return strings.Join(words, "")
}

// Nearest returns the candidate most similar to name, or "" if none is close. It ignores case and punctuation.
func Nearest(name string, candidates []string) string {
	name = letters(name)
	best, distance := "", max(1, len(name)/3)+1
	for _, candidate := range candidates {
		d := editDistance(name, letters(candidate))
		if len(name) > 3 && d >= distance && (strings.HasPrefix(letters(candidate), name) || strings.HasSuffix(letters(candidate), name)) {
			d = distance - 1 // a prefix or suffix match is the weakest acceptable match
		}
		if d < distance {
			best, distance = candidate, d
		}
	}
	return best
}

// letters returns the letters and digits of name in lower case.
func letters(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, name)
}

// editDistance returns the number of insertions, deletions, substitutions and adjacent transpositions that turn a into b.
func editDistance(a, b string) int {
	rows := make([][]int, len(a)+1)
	for i := range rows {
		rows[i] = make([]int, len(b)+1)
		rows[i][0] = i
	}
	for j := range rows[0] {
		rows[0][j] = j
	}
	for i := 1; i <= len(a); i++ {
		for j := 1; j <= len(b); j++ {
			replaced := rows[i-1][j-1]
			if a[i-1] != b[j-1] {
				replaced++
			}
			rows[i][j] = min(replaced, rows[i-1][j]+1, rows[i][j-1]+1)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				rows[i][j] = min(rows[i][j], rows[i-2][j-2]+1)
			}
		}
	}
	return rows[len(a)][len(b)]
}
