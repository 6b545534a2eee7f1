// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package staticpods

import (
	"bytes"
	"errors"
	"net/url"
	"path/filepath"
	"strings"
	"time"

	v1 "k8s.io/api/core/v1"
)

// This file decides whether a manifest that has never been valid may define a pod that an earlier process started.

// annotationFile is the escaped base name of a static pod's file. The mirror pod keeps it across a restart of this process.
const annotationFile = "tombolo.dev/manifest-file"

// writeTime is how long after its last change a file may still be incomplete.
const writeTime = time.Minute

func fileAnnotation(path string) string { return url.PathEscape(filepath.Base(path)) }

// invalidManifest describes a manifest that has not been valid since this process started.
type invalidManifest struct {
	origin   string
	modified time.Time
	// stray is true for a readable file in a directory that has no trace of a manifest, such as an empty file or a README.
	stray bool
}

func (f *feed) describeInvalid(m *manifest) invalidManifest {
	text := bytes.ToLower(m.data)
	unrelated := errors.Is(m.err, errEmpty) ||
		len(text) > 0 && !hasManifestExtension(m.origin) && !bytes.Contains(text, []byte("apiversion")) && !bytes.Contains(text, []byte("kind:"))
	return invalidManifest{origin: m.origin, modified: m.modified, stray: unrelated && m.kind == "file" && m.origin != f.name}
}

// mayDefine reports whether the manifest may define a pod. name lacks the node's suffix, and mirror may be nil. A stray file counts
// only if it may be the pod's own manifest, which a write has truncated.
func (m invalidManifest) mayDefine(name string, mirror *v1.Pod, now time.Time) bool {
	if !m.stray {
		return true
	}
	if mirror != nil && mirror.Annotations[annotationFile] != "" {
		return mirror.Annotations[annotationFile] == fileAnnotation(m.origin)
	}
	stem, _, _ := strings.Cut(strings.ToLower(filepath.Base(m.origin)), ".")
	return strings.Contains(stem, name) || strings.Contains(name, stem) || now.Sub(m.modified).Abs() < writeTime
}
