// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"regexp"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/tombolo-dev/tombolo/test/stored"
)

func TestStoredPoliciesKeepEveryRule(t *testing.T) {
	stored.Each(t, "config", "0.1", func(f *stored.Fixture) {
		for _, name := range f.Glob("policy/*") {
			policy, err := Parse(f.Read(name), Dirs{})
			f.Must(err)
			text, err := yaml.YAMLToJSON(f.Read(name))
			f.Must(err)
			text = regexp.MustCompile(`\b([0-9]+)([],])`).ReplaceAll(text, []byte(`"$1"$2`)) // a port may be a number
			f.Whole(text, file{APIVersion: "tombolo.dev/v1alpha1", Kind: "HostPolicy", Allow: policy.allow})
		}
	})
}
