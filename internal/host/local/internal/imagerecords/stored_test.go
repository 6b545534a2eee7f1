// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package imagerecords

import (
	"log/slog"
	"testing"

	"github.com/tombolo-dev/tombolo/test/stored"
)

func TestStoredImageRecordIsListed(t *testing.T) {
	stored.Each(t, "pods", "0.1", func(f *stored.Fixture) {
		store := &Store{Root: f.OpenRoot("root"), Logger: slog.New(slog.NewTextHandler(f.Output(), nil))}
		records, err := store.ListImageRecords(f.Context())
		f.Must(err)
		if len(records) != 1 {
			f.Fatalf("the records are %v, want one", records)
		}
		f.Whole(f.Read("root/images/*"), imageRecord(records[0]))
	})
}
