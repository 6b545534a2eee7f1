// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/pflag"
)

const envPrefix = "TOMBOLO_"

// reserved lists the flags that have no config key. All except help and version have an environment variable.
var reserved = []string{"config", "force", "help", "output", "timeout", "version"}

// acronyms are the words in flag names that are capitalized in config keys, as in Kubernetes configuration files.
var acronyms = map[string]string{
	"ca": "CA", "dns": "DNS", "id": "ID", "ip": "IP", "pids": "PIDs", "qos": "QOS", "ssh": "SSH", "tls": "TLS", "url": "URL",
}

// aliasCasing capitalizes the acronyms that Key does not, because released keys cannot change.
var aliasCasing = map[string]string{"cidr": "CIDR", "cidrs": "CIDRs", "csi": "CSI", "gc": "GC"}

// KubeletKey is a flag annotation: the KubeletConfiguration field with the flag's meaning, which a config file accepts as an alias.
const KubeletKey = "tombolo.dev/kubelet-key"

// EnvName returns the environment variable for a flag.
func EnvName(flag string) string {
	return envPrefix + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// Key returns the config key for a flag, or "" if the flag has none.
func Key(flag string) string {
	if slices.Contains(reserved, flag) {
		return ""
	}
	return camelCase(flag, nil)
}

// Keys returns the config key for a flag, followed by its aliases, or nil if the flag has no key.
func Keys(f *pflag.Flag) []string {
	key := Key(f.Name)
	if key == "" {
		return nil
	}
	return slices.Compact(append([]string{key, camelCase(f.Name, aliasCasing)}, f.Annotations[KubeletKey]...))
}

// camelCase joins the words of a flag's name, and capitalizes those in acronyms and in moreAcronyms.
func camelCase(flag string, moreAcronyms map[string]string) string {
	words := strings.Split(flag, "-")
	for i, word := range words {
		if i > 0 && word != "" {
			words[i] = cmp.Or(acronyms[word], moreAcronyms[word], strings.ToUpper(word[:1])+word[1:])
		}
	}
	return strings.Join(words, "")
}
