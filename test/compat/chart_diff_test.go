// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build compat

package compat

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"
)

// rendering holds the fields of each object, in the form "path=value".
type rendering map[string]sets.Set[string]

// flatten returns the fields of a JSON value. A list item is identified by its name, or else by its content, so that an insertion is
// one difference.
func flatten(path string, value json.RawMessage) (fields []string) {
	var object map[string]json.RawMessage
	var list []json.RawMessage
	switch {
	case json.Unmarshal(value, &object) == nil && len(object) > 0:
		for key, child := range object {
			fields = append(fields, flatten(path+"."+key, child)...)
		}
	case json.Unmarshal(value, &list) == nil && len(list) > 0:
		for _, item := range list {
			if name := nameOf(item); name != "" {
				fields = append(fields, flatten(path+"["+name+"]", item)...)
			} else {
				fields = append(fields, path+"[]="+string(item))
			}
		}
	default:
		fields = []string{path + "=" + string(value)}
	}
	return fields
}

// nameOf returns the name of a list item or an alerting rule, or "".
func nameOf(item json.RawMessage) string {
	var named struct{ Name, Alert string }
	if json.Unmarshal(item, &named) != nil {
		return ""
	}
	return cmp.Or(named.Name, named.Alert)
}

// diffRenderings returns the removed objects and fields after "-", and the added ones after "+".
func diffRenderings(old, current rendering) []string {
	return append(onlyIn(old, current, "- "), onlyIn(current, old, "+ ")...)
}

func onlyIn(one, other rendering, sign string) (changes []string) {
	for object, fields := range one {
		if other[object] == nil {
			changes = append(changes, sign+object)
			continue
		}
		for field := range fields.Difference(other[object]) {
			changes = append(changes, sign+object+" "+field)
		}
	}
	return changes
}

// diffDefaults is like diffRenderings for the fields of values.yaml. It omits new values, whose effects show in the objects.
func diffDefaults(old, current []string) []string {
	added := func(field string) bool {
		path, _, _ := strings.Cut(field, "=")
		return !slices.ContainsFunc(old, func(released string) bool { return strings.HasPrefix(released, path+"=") })
	}
	current = slices.DeleteFunc(slices.Clone(current), added)
	return diffRenderings(rendering{"default": sets.New(old...)}, rendering{"default": sets.New(current...)})
}

// exception is an entry of testdata/chart-changes.yaml.
type exception struct {
	Reason string `json:"reason"`
	// Only limits the entry to the scenarios of these names, and Except to all others.
	Only    []string `json:"only"`
	Except  []string `json:"except"`
	Changes []string `json:"changes"`
}

// judgeChanges returns the changes that have no reason, and the exceptions that match no change. changes is keyed by scenario.
func judgeChanges(changes map[string][]string, exceptions []exception) (problems []string) {
	unexplained := map[string]sets.Set[string]{}
	for scenario, list := range changes {
		for _, change := range list {
			unexplained[change] = sets.New(scenario).Union(unexplained[change])
		}
	}
	for _, e := range exceptions {
		if strings.TrimSpace(e.Reason) == "" {
			problems = append(problems, fmt.Sprintf("the entry for %q has no reason", e.Changes))
		}
		for _, pattern := range e.Changes {
			if !e.explain(unexplained, pattern) {
				problems = append(problems, "stale entry: "+pattern)
			}
		}
	}
	for change, scenarios := range unexplained {
		if len(scenarios) > 0 {
			problems = append(problems, fmt.Sprintf("unlisted change: %s (scenario %s)", change, sets.List(scenarios)[0]))
		}
	}
	slices.Sort(problems)
	return problems
}

// explain removes the scenarios from the changes that match pattern, and reports whether there were any.
func (e exception) explain(unexplained map[string]sets.Set[string], pattern string) (matched bool) {
	expression := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, ".*") + "$")
	for change, scenarios := range unexplained {
		if !expression.MatchString(change) {
			continue
		}
		for scenario := range scenarios {
			included := len(e.Only) == 0 || slices.Contains(e.Only, scenario)
			if included && !slices.Contains(e.Except, scenario) {
				scenarios.Delete(scenario)
				matched = true
			}
		}
	}
	return matched
}
