// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package imagerecords

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/containerd/errdefs"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/fsutil"
	"github.com/tombolo-dev/tombolo/internal/rootdir"
)

// maxRecordFile is the maximum size of a record in JSON.
const maxRecordFile = 8*host.MaxImageRecordKey + 2*host.MaxImageRecordContent

// Store stores image records in the root directory. It is safe for concurrent use.
type Store struct {
	Root   *os.Root
	Logger *slog.Logger

	mu sync.Mutex
}

type imageRecord struct {
	Key     string `json:"key"`
	Content []byte `json:"content"`
}

// ListImageRecords returns all records, sorted by key. It logs and skips invalid files, which only a manual change can cause.
func (s *Store) ListImageRecords(ctx context.Context) ([]host.ImageRecord, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	names, err := s.imageRecordFiles()
	if err != nil {
		return nil, err
	}
	records := make([]host.ImageRecord, 0, len(names))
	for _, name := range names {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		record, err := s.readImageRecord(name)
		if err != nil {
			s.Logger.Warn("Failed to read image record", "file", name, "error", err)
			continue
		}
		records = append(records, record)
	}
	slices.SortFunc(records, func(a, b host.ImageRecord) int { return cmp.Compare(a.Key, b.Key) })
	return records, nil
}

// PutImageRecord writes a record, or removes it if its content is empty.
func (s *Store) PutImageRecord(_ context.Context, record host.ImageRecord) error {
	if record.Key == "" || len(record.Key) > host.MaxImageRecordKey || len(record.Content) > host.MaxImageRecordContent {
		return fmt.Errorf("image record has a key of %d bytes and content of %d bytes; the limits are %d and %d, and the key must not be empty: %w",
			len(record.Key), len(record.Content), host.MaxImageRecordKey, host.MaxImageRecordContent, errdefs.ErrInvalidArgument)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	name := FileName(record.Key)
	if len(record.Content) == 0 {
		if err := s.Root.Remove(filepath.Join(rootdir.ImagesDir, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("removing the image record %q: %w", record.Key, err)
		}
		return nil
	}
	if err := s.checkCapacity(name); err != nil {
		return err
	}
	path, temp := filepath.Join(rootdir.ImagesDir, name), filepath.Join(rootdir.ImagesDir, rootdir.TempPrefix+name)
	if err := fsutil.WriteJSON(s.Root, path, temp, imageRecord(record)); err != nil {
		return fmt.Errorf("writing the image record %q: %w", record.Key, err)
	}
	return nil
}

// FileName returns the file name for a key. It is a hash, because keys can be long and contain any character.
func FileName(key string) string {
	sum := sha256.Sum256([]byte(key))
	return hex.EncodeToString(sum[:]) + rootdir.ImageRecordSuffix
}

func (s *Store) imageRecordFiles() ([]string, error) {
	entries, err := fsutil.ReadDir(s.Root, rootdir.ImagesDir)
	if err != nil {
		return nil, fmt.Errorf("listing image records: %w", err)
	}
	names := make([]string, 0, len(entries))
	for _, entry := range entries {
		if entry.Type().IsRegular() && strings.HasSuffix(entry.Name(), rootdir.ImageRecordSuffix) && !strings.HasPrefix(entry.Name(), rootdir.TempPrefix) {
			names = append(names, entry.Name())
		}
	}
	return names, nil
}

func (s *Store) readImageRecord(name string) (host.ImageRecord, error) {
	file, err := s.Root.Open(filepath.Join(rootdir.ImagesDir, name))
	if err != nil {
		return host.ImageRecord{}, err
	}
	defer file.Close()
	content, err := io.ReadAll(io.LimitReader(file, maxRecordFile))
	if err != nil {
		return host.ImageRecord{}, err
	}
	var record imageRecord
	if err := json.Unmarshal(content, &record); err != nil {
		return host.ImageRecord{}, err
	}
	if FileName(record.Key) != name {
		return host.ImageRecord{}, fmt.Errorf("key %q does not match the file name", record.Key)
	}
	return host.ImageRecord(record), nil
}

// checkCapacity returns ResourceExhausted if writing the named record could exceed the total size limit, which allows for tens
// of thousands of records.
func (s *Store) checkCapacity(name string) error {
	names, err := s.imageRecordFiles()
	if err != nil {
		return err
	}
	var used int64
	for _, other := range names {
		if info, err := s.Root.Lstat(filepath.Join(rootdir.ImagesDir, other)); err == nil && other != name {
			used += info.Size()
		}
	}
	if used+maxRecordFile > host.MaxImageRecordsBytes {
		return fmt.Errorf("%d image records already use %d bytes; remove unused images: %w", len(names), used, errdefs.ErrResourceExhausted)
	}
	return nil
}
