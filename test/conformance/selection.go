// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	_ "embed"
	"fmt"
	"regexp"
	"strings"
)

// quickList are the tests that must pass at any time, one full name a line; # begins a comment.
//
//go:embed quick.txt
var quickList string

// A selection is a choice of tests.
type selection struct {
	// labels is a ginkgo label filter.
	labels string
	// focus are regular expressions, of which one must match the full name; none means any name.
	focus []string
	// files is a regular expression for the tests' source files; empty means any file.
	files string
	// pair selects the cluster of nodes.StartPair instead of a single node.
	pair bool
	// pool selects the cluster of nodes.StartPool instead of a single node.
	pool bool
	// must are the full names of tests that have to pass; nil if there is no such list.
	must []string
	// plugins are the plugin images that the tests deploy. Their pods also need the kubernetes Service.
	plugins []string
	// dra adds what the DRA group needs: the beta versions of its API, and a second node.
	dra bool
}

// groups are the Kubernetes test groups that concern a node agent, by their name in -group.
var groups = map[string]string{"node": "sig-node", "storage": "sig-storage", "all": "(sig-node || sig-storage)"}

// nodeSelection selects the tests of a group that a node agent must pass, except the serial ones: the conformance tests, or those of the
// given feature gates.
func nodeSelection(group string, gates []string, slow bool, focus string) selection {
	kind := "NodeConformance || Conformance"
	if len(gates) > 0 {
		kind = "FeatureGate:" + strings.Join(gates, " || FeatureGate:")
	}
	s := selection{labels: "(" + kind + ") && " + groups[group] + " && !Serial"}
	if !slow {
		s.labels += " && !Slow"
	}
	if focus != "" {
		s.focus = []string{focus}
	}
	return s
}

// nodeTestPrefix starts the names of the tests that need only a single node.
const nodeTestPrefix = "[sig-node] "

// quickSelection are the tests of a list and no others.
func quickSelection(list string) selection {
	s := selection{must: []string{}}
	for line := range strings.Lines(list) {
		if line = strings.TrimSpace(line); line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		s.must = append(s.must, line)
		s.pair = s.pair || !strings.HasPrefix(line, nodeTestPrefix)
		if strings.HasPrefix(line, draTestPrefix) || strings.HasPrefix(line, csiTestPrefix) {
			s.plugins = quickPlugins
		}
		s.focus = append(s.focus, regexp.QuoteMeta(line)+"$")
	}
	return s
}

// filterList returns the lines of list that match focus and do not match skip. An empty expression filters nothing.
func filterList(list, focus, skip string) (string, error) {
	focused, err := regexp.Compile(focus)
	if err != nil {
		return "", fmt.Errorf("-focus: %w", err)
	}
	skipped, err := regexp.Compile(skip)
	if err != nil {
		return "", fmt.Errorf("-skip: %w", err)
	}
	var kept []string
	for line := range strings.SplitSeq(list, "\n") {
		if focused.MatchString(line) && (skip == "" || !skipped.MatchString(line)) {
			kept = append(kept, line)
		}
	}
	return strings.Join(kept, "\n"), nil
}

// arguments are the selection as flags of ginkgo.
func (s selection) arguments() []string {
	var args []string
	if s.labels != "" {
		args = append(args, "--label-filter="+s.labels)
	}
	if s.files != "" {
		args = append(args, "--focus-file="+s.files)
	}
	for _, f := range s.focus {
		args = append(args, "--focus="+f)
	}
	return args
}

// processes returns how many of at most limit processes the selection can keep busy.
func (s selection) processes(limit int) int {
	if s.must == nil {
		return limit
	}
	return min(limit, len(s.must))
}
