// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package identity

import (
	"log/slog"
	"testing"

	"github.com/tombolo-dev/tombolo/test/stored"
)

func TestStoredCertificatesAreCurrent(t *testing.T) {
	stored.Each(t, "join", "0.1", func(f *stored.Fixture) {
		dir := f.Unpack("certs")
		for _, prefix := range []string{"client", "serving"} {
			pair, err := openStore(dir, prefix, slog.New(slog.NewTextHandler(f.Output(), nil)), nil).Current()
			f.Must(err)
			f.Equal("the name in the certificate "+prefix, pair.Leaf.Subject.CommonName, "system:node:joined")
		}
	})
}
