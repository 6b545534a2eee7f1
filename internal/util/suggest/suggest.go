// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package suggest

import (
	"strings"
	"unicode"
)

// maxName bounds the cost of a comparison. No candidate is close to a longer name.
const maxName = 256

// Nearest returns the candidate most similar to name, or "" if none is close. It ignores case and punctuation.
func Nearest(name string, candidates []string) string {
	if len(name) > maxName {
		return ""
	}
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
