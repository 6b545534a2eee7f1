// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package staticpods

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"
)

// This file decides which manifest owns a pod name that several manifests define, typically an original and its backup copies.

// candidate is a definition together with its manifest.
type candidate struct {
	definition
	manifest *manifest
}

// hasManifestExtension reports whether a path ends like a manifest, and therefore not like web.yaml~ or web.bak.
func hasManifestExtension(path string) bool {
	return slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(filepath.Ext(path)))
}

// looksLikeBackup reports whether, by their names, path may be a backup copy of original.
func looksLikeBackup(path, original string) bool {
	return path != original && !hasManifestExtension(path) &&
		(hasManifestExtension(original) || strings.Contains(filepath.Base(path), filepath.Base(original)))
}

// byExtension orders manifests with a manifest extension first.
func byExtension(a, b *manifest) int {
	rank := func(m *manifest) int {
		if hasManifestExtension(m.origin) {
			return 0
		}
		return 1
	}
	return rank(a) - rank(b)
}

// byPreference orders candidates for a name without an owner. Shorter names come first, because copies tend to add to the name.
func byPreference(a, b candidate) int {
	x, y := a.manifest, b.manifest
	return cmp.Or(byExtension(x, y), cmp.Compare(len(x.origin), len(y.origin)), cmp.Compare(x.origin, y.origin))
}

// choose returns the index of the candidate that defines the pod. The owner, which may be nil, keeps the name, so that a copy
// changes nothing. An owner that looks like a backup yields once the original is written with other content. The result is -1 if
// the owner has never been valid: its pod keeps running, and no candidate may replace it.
func choose(candidates []candidate, owner *manifest) int {
	i := slices.IndexFunc(candidates, func(c candidate) bool { return c.manifest == owner })
	switch {
	case i < 0 && owner != nil && !owner.wasValid:
		return -1
	case i < 0:
		return 0
	case owner.changed:
		return i
	}
	if edited := slices.IndexFunc(candidates, func(c candidate) bool {
		return c.manifest.changed && c.content.digest != candidates[i].content.digest && looksLikeBackup(owner.origin, c.manifest.origin)
	}); edited >= 0 {
		return edited
	}
	return i
}

// formerOwner returns the manifest from which an earlier process created the pod with the given UID. invalid lists the manifests
// that have never been valid.
func formerOwner(uid types.UID, candidates []candidate, invalid []*manifest) *manifest {
	var valid []*manifest
	for _, c := range candidates {
		valid = append(valid, c.manifest)
	}
	// If the owner was edited in the meantime, a copy may still hold the content from which the UID was derived.
	for _, m := range slices.Concat(valid, invalid) {
		if slices.ContainsFunc(candidates, func(c candidate) bool { return c.uid(m.origin) == uid || c.contentUID(m.origin) == uid }) {
			return m
		}
	}
	for _, m := range invalid {
		if !slices.ContainsFunc(valid, func(other *manifest) bool { return !looksLikeBackup(other.origin, m.origin) }) {
			return m
		}
	}
	// No file holds the pod's content, so the owner has been edited, and is probably the file that was written last.
	return slices.MinFunc(valid, func(a, b *manifest) int { return cmp.Or(byExtension(a, b), b.modified.Compare(a.modified)) })
}
