// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podenv

import (
	"strings"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// Expand replaces each $(NAME) in s with the value from the first map that defines NAME. Undefined and malformed references are
// left as is. $$ yields a single $, which escapes a reference. Inserted values are not expanded again.
func Expand(s string, values ...map[string]string) string {
	var out strings.Builder
	for {
		before, rest, found := strings.Cut(s, "$")
		out.WriteString(before)
		if !found {
			return out.String()
		}
		if after, escaped := strings.CutPrefix(rest, "$"); escaped {
			out.WriteByte('$')
			s = after
			continue
		}
		name, after, ok := reference(rest)
		if !ok {
			out.WriteByte('$')
			s = rest
			continue
		}
		out.WriteString(valueOf(name, values))
		s = after
	}
}

// ExpandAll applies Expand to each text. It returns nil if there are none.
func ExpandAll(texts []string, values ...map[string]string) (expanded []string) {
	for _, text := range texts {
		expanded = append(expanded, Expand(text, values...))
	}
	return expanded
}

// Values returns the variables of a container config by name.
func Values(env []*runtimeapi.KeyValue) map[string]string {
	values := make(map[string]string, len(env))
	for _, variable := range env {
		values[variable.GetKey()] = string(variable.GetValue())
	}
	return values
}

// valueOf returns the value of name, or the unexpanded reference if name is undefined.
func valueOf(name string, values []map[string]string) string {
	for _, m := range values {
		if value, known := m[name]; known {
			return value
		}
	}
	return "$(" + name + ")"
}

// References returns the variable names that s references, in order and including duplicates.
func References(s string) []string {
	var names []string
	for {
		_, rest, found := strings.Cut(s, "$")
		if !found {
			return names
		}
		if after, escaped := strings.CutPrefix(rest, "$"); escaped {
			s = after
			continue
		}
		if name, after, ok := reference(rest); ok {
			names, rest = append(names, name), after
		}
		s = rest
	}
}

// reference parses "(NAME)" at the start of s. The name ends at the first ")"; it is not validated and may be empty.
func reference(s string) (name, after string, ok bool) {
	inner, opened := strings.CutPrefix(s, "(")
	if !opened {
		return "", "", false
	}
	return strings.Cut(inner, ")")
}
