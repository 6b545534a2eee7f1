// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"slices"
	"strings"

	"github.com/tombolo-dev/tombolo/internal/util/suggest"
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
func Nearest(name string, candidates []string) string { return suggest.Nearest(name, candidates) }
