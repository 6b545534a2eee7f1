// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package identity

import (
	"log/slog"
	"os"
	"testing"

	"github.com/tombolo-dev/tombolo/test/stored"
)

// TestStoredCertificateOfAnotherSignerIsCurrent reads a file that the code of release 0.11 wrote. It must never be regenerated.
func TestStoredCertificateOfAnotherSignerIsCurrent(t *testing.T) {
	f, dir := &stored.Fixture{T: t}, t.TempDir()
	f.Must(os.CopyFS(dir, os.DirFS("testdata/release-0.11")))
	pair, err := openStore(dir, servingStoreName("example.com/serving"), slog.New(slog.NewTextHandler(f.Output(), nil)), nil).Current()
	f.Must(err)
	f.Equal("the name in the certificate", pair.Leaf.Subject.CommonName, "system:node:edge")
}
