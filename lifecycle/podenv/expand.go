// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podenv

import (
	"fmt"
	"iter"
	"strings"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/internal/budget"
)

// Expand replaces each $(NAME) in s with the value from the first map that defines NAME. Undefined and malformed references are
// left as is. $$ yields a single $, which escapes a reference. Inserted values are not expanded again. The only error is the meter's.
func Expand(meter *budget.Meter, s string, values ...map[string]string) (string, error) {
	size := 0
	for part := range parts(s, values) {
		if err := meter.Add(len(part)); err != nil {
			return "", err
		}
		size += len(part)
	}
	if !strings.Contains(s, "$") {
		return s, nil
	}
	var out strings.Builder
	out.Grow(size)
	for part := range parts(s, values) {
		out.WriteString(part)
	}
	return out.String(), nil
}

// parts yields the pieces of the expansion of s.
func parts(s string, values []map[string]string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for text := s; ; {
			before, rest, found := strings.Cut(text, "$")
			if !yield(before) || !found {
				return
			}
			part := "$"
			if name, after, ok := reference(rest); ok {
				part, text = valueOf(name, values), after
			} else {
				text = strings.TrimPrefix(rest, "$")
			}
			if !yield(part) {
				return
			}
		}
	}
}

// expandAll applies Expand to each text of a field. It returns nil if there are none.
func expandAll(meter *budget.Meter, field string, texts []string, values ...map[string]string) (expanded []string, err error) {
	for i, text := range texts {
		if text, err = Expand(meter, text, values...); err != nil {
			return nil, fmt.Errorf("%s[%d]: %w", field, i, err)
		}
		expanded = append(expanded, text)
	}
	return expanded, nil
}

// CommandLine returns a container's expanded command and arguments.
func CommandLine(meter *budget.Meter, c *v1.Container, values ...map[string]string) (command, args []string, err error) {
	if command, err = expandAll(meter, "command", c.Command, values...); err != nil {
		return nil, nil, err
	}
	args, err = expandAll(meter, "args", c.Args, values...)
	return command, args, err
}

// ProbeCommand returns the command of an exec probe, expanded from the container's env. valueFrom variables expand to "".
func ProbeCommand(meter *budget.Meter, c *v1.Container, probe *v1.ExecAction) ([]string, error) {
	values := map[string]string{}
	for i := range c.Env {
		values[c.Env[i].Name] = c.Env[i].Value
	}
	return expandAll(meter, "exec.command", probe.Command, values)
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
