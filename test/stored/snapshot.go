// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package stored

import (
	"io/fs"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/test/repo"
)

// A Snapshot is what one release had stored at the end of a scenario.
type Snapshot struct {
	// Files are keyed by a relative path, whose first element names the captured directory or output.
	Files map[string]File `json:"files,omitempty"`
	// Objects are from the Kubernetes API, without their managed fields.
	Objects []*unstructured.Unstructured `json:"objects,omitempty"`

	Sandboxes  []*runtimeapi.PodSandbox `json:"sandboxes,omitempty"`
	Containers []*runtimeapi.Container  `json:"containers,omitempty"`
	// Leases and Images have the labels of containerd's own objects, by name.
	Leases map[string]map[string]string `json:"leases,omitempty"`
	Images map[string]map[string]string `json:"images,omitempty"`
}

// A File is a regular file, a symbolic link or an empty directory.
type File struct {
	Perm fs.FileMode `json:"perm,omitempty"`
	// Text is the content if that is UTF-8, and Data otherwise.
	Text string `json:"text,omitempty"`
	Data []byte `json:"data,omitempty"`
	// Link is the target of a symbolic link.
	Link string `json:"link,omitempty"`
	Dir  bool   `json:"dir,omitempty"`
}

// NewFile returns a regular file.
func NewFile(content []byte, perm fs.FileMode) File {
	if utf8.Valid(content) {
		return File{Perm: perm, Text: string(content)}
	}
	return File{Perm: perm, Data: content}
}

// Content returns the bytes of a regular file.
func (f File) Content() []byte { return append([]byte(f.Text), f.Data...) }

// Path returns the file of a release's snapshot.
func Path(version, scenario string) string {
	return repo.Path("test", "stored", "testdata", "release-"+version, scenario+".yaml")
}
