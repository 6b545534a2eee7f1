// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package admission

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var update = flag.Bool("update", false, "write the tables of docs/limits.md")

const (
	limitsFile  = "../../docs/limits.md"
	beginMarker = "<!-- BEGIN GENERATED: fields of a pod. Change lifecycle/admission/rules.go and run: go test ./lifecycle/admission -update -->"
	endMarker   = "<!-- END GENERATED: fields of a pod -->"
)

// TestLimitsDocumentIsCurrent keeps the tables of docs/limits.md equal to the rules. Text outside the markers is free.
func TestLimitsDocumentIsCurrent(t *testing.T) {
	content, err := os.ReadFile(limitsFile)
	if errors.Is(err, fs.ErrNotExist) && *update {
		content, err = []byte("# Limits\n\n"+beginMarker+"\n"+endMarker+"\n"), nil
	}
	if err != nil {
		t.Fatal(err)
	}
	before, rest, begins := strings.Cut(string(content), beginMarker)
	is, after, ends := strings.Cut(rest, endMarker)
	if !begins || !ends {
		t.Fatalf("%s lacks the markers\n%s\n%s", limitsFile, beginMarker, endMarker)
	}
	want := "\n" + limitsTables() + "\n"
	if *update {
		if err := os.WriteFile(limitsFile, []byte(before+beginMarker+want+endMarker+after), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if diff := cmp.Diff(want, is); diff != "" {
		t.Errorf("%s is not current; run go test ./lifecycle/admission -update (-want +got):\n%s", limitsFile, diff)
	}
}

func limitsTables() string {
	var b strings.Builder
	table := func(title, prefix string, rules []rule) {
		fmt.Fprintf(&b, "\n### %s\n\n| Field | Status | Notes |\n|---|---|---|\n", title)
		// Fields with the same status and note share a row.
		var outcomes []string
		fields := map[string][]string{}
		for _, r := range rules {
			if r.verdict == nested {
				continue
			}
			outcome := what(r) + " | " + r.note
			if fields[outcome] == nil {
				outcomes = append(outcomes, outcome)
			}
			fields[outcome] = append(fields[outcome], "`"+strings.TrimPrefix(prefix+r.path, "spec.")+"`")
		}
		for _, outcome := range outcomes {
			fmt.Fprintf(&b, "| %s | %s |\n", strings.Join(fields[outcome], ", "), outcome)
		}
	}
	table("Pod", "", slices.Concat(podRules, []rule{extraResourcesRule}))
	table("Pod securityContext", "securityContext.", podSecurityRules)
	table("Volumes", "volumes[].", volumeRules)
	table("Containers, init containers and ephemeral containers", "", containerRules)
	table("Container securityContext", "securityContext.", containerSecurityRules)
	table("Annotations", "", annotationRules)
	return b.String()
}

func what(r rule) string {
	switch r.verdict {
	case supported, needsPlugins:
		return "supported"
	case controlPlane:
		return "handled by the control plane"
	case limited:
		return "pod is rejected unless the value is `" + strings.Join(r.values, "` or `") + "`"
	default:
		return "pod is rejected"
	}
}
