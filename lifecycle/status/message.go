// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"strings"
	"unicode/utf8"
)

// maxMessagesPod is the kubelet's limit in bytes for a pod's termination messages, divided evenly among its containers.
const maxMessagesPod = 12 * 1024

// maxIdentifier is the limit in bytes for the IDs, image names and reasons that the host reports.
const maxIdentifier = 4 * 1024

// joinMessages appends the container's termination message to the runtime's message.
func joinMessages(fromRuntime, fromContainer string) string {
	if fromRuntime != "" && fromContainer != "" {
		return fromRuntime + ": " + fromContainer
	}
	return fromRuntime + fromContainer
}

// validMessage converts s to valid UTF-8, which the API requires, and truncates it to limit bytes at a rune boundary.
func validMessage(s string, limit int) string {
	s = strings.ToValidUTF8(s, string(utf8.RuneError))
	if len(s) <= limit {
		return s
	}
	for limit > 0 && !utf8.RuneStart(s[limit]) {
		limit--
	}
	return s[:limit]
}
