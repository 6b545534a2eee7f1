// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"

	upgradepb "github.com/tombolo-dev/tombolo/internal/feature/upgrade/pb"
)

// TestStoredUploadIsResumed continues an upload that the code of release 0.11 received. The file must never be regenerated.
func TestStoredUploadIsResumed(t *testing.T) {
	const whole = "the first half, and the second"
	dir := t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS("testdata/release-0.11")))
	binary := installation(filepath.Join(dir, "tombolo"))
	header := &upgradepb.Header{
		Size:   int64(len(whole)),
		Sha256: fmt.Sprintf("%x", sha256.Sum256([]byte(whole))),
		Offset: binary.partial().GetSize(),
	}
	if header.GetOffset() == 0 {
		t.Fatal("the host reports no partial binary")
	}

	var rest bytes.Buffer
	compressor := gzip.NewWriter(&rest)
	_, err := io.WriteString(compressor, whole[header.GetOffset():])
	must(t, err)
	must(t, compressor.Close())
	must(t, binary.receive(header, &rest))
}
