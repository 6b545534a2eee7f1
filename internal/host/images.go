// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"
	"time"
)

// Size limits in bytes for a record's key, a record's content, and all record files, which must fit in cri.MaxMessageBytes.
const (
	MaxImageRecordKey     = 2 << 10
	MaxImageRecordContent = 8 << 10
	MaxImageRecordsBytes  = 12 << 20
)

// PullLinger is how long a host continues an image pull after its last caller is gone. A lost link is usually back by then, and
// the retry joins the pull. Otherwise a pull that takes longer than the link stays up would never complete.
const PullLinger = 2 * time.Minute

// ImageRecord is a node's metadata about a pulled image. It is opaque to the host.
type ImageRecord struct {
	Key     string
	Content []byte
}

// ImageRecords stores image metadata on the host, for later node processes and other nodes of that host. It holds no secrets.
type ImageRecords interface {
	// ListImageRecords returns all records, ordered by key.
	ListImageRecords(ctx context.Context) ([]ImageRecord, error)
	// PutImageRecord creates or replaces a record, or deletes it if Content is empty. The change is on disk when the call returns.
	// The error is ResourceExhausted if the store is full.
	PutImageRecord(ctx context.Context, record ImageRecord) error
}
