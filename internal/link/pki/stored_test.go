// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"path/filepath"
	"testing"

	"github.com/tombolo-dev/tombolo/test/stored"
)

func TestStoredDirectoryHasItsCAAndItsPairs(t *testing.T) {
	stored.Each(t, "config", "0.1", func(f *stored.Fixture) {
		store := NewStore(f.Unpack("pki"), false)
		ca, err := store.Authority()
		f.Must(err)
		for _, files := range []*Files{store.NodeFiles("edge"), store.files("host-edge")} {
			pair, err := ReadPair(NamedFile{Path: files.CertFile}, NamedFile{Path: files.KeyFile})
			f.Must(err)
			f.Must(pair.Leaf.CheckSignatureFrom(ca.Certificate()))
			f.Equal("the name in "+filepath.Base(files.CertFile), pair.Leaf.Subject.CommonName, "edge")
		}
	})
}
