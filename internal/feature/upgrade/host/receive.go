// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	"golang.org/x/sys/unix"

	upgradepb "github.com/tombolo-dev/tombolo/internal/feature/upgrade/pb"
)

// partialLifetime is how long an incomplete upload is kept after its last write. The host removes older ones at startup.
const partialLifetime = 7 * 24 * time.Hour

// errInterrupted means that the upload stream broke. The data received until then is still valid.
var errInterrupted = errors.New("the upload was interrupted")

// receive decompresses an upload and appends it to the partially received binary. It returns nil if the file then has the header's size and
// hash. After any error but an interruption, it deletes the file. The file is synced only when complete, because the hash detects damage
// from a power failure.
func (i installation) receive(header *upgradepb.Header, compressed io.Reader) error {
	stored := int64(0)
	if partial := i.partial(); partial.GetSha256() == header.GetSha256() {
		stored = partial.GetSize()
	}
	if header.GetOffset() > stored {
		return fmt.Errorf("header.offset %d: the host has %d bytes of this binary: %w", header.GetOffset(), stored, errdefs.ErrInvalidArgument)
	}
	if err := os.MkdirAll(i.path(""), 0o700); err != nil {
		return err
	}
	i.removeCandidate()
	i.removePartials(header.GetSha256())
	file, err := os.OpenFile(i.partialPath(header.GetSha256()), os.O_RDWR|os.O_CREATE, 0o755) //nolint:gosec // a binary
	if err != nil {
		return err
	}
	err = errors.Join(complete(file, header, compressed), file.Close())
	if err != nil && !errors.Is(err, errInterrupted) {
		i.removePartials("")
	}
	return err
}

// complete writes the decompressed upload to file from the header's offset on, and verifies the size and hash of the whole file.
func complete(file *os.File, header *upgradepb.Header, compressed io.Reader) error {
	offset := header.GetOffset()
	if err := file.Truncate(offset); err != nil {
		return err
	}
	// Reserve the space, so that a full disk is detected before the binary crosses a link that may be metered. Other errors are ignored,
	// because not every filesystem supports fallocate.
	if err := unix.Fallocate(int(file.Fd()), unix.FALLOC_FL_KEEP_SIZE, 0, header.GetSize()); isDiskFull(err) {
		return err
	}
	data, err := gzip.NewReader(compressed)
	if err == nil {
		_, err = io.Copy(io.NewOffsetWriter(file, offset), io.LimitReader(data, header.GetSize()-offset+1))
	}
	if _, local := errors.AsType[*fs.PathError](err); local || errors.Is(err, errInterrupted) {
		return err
	} else if err != nil {
		return fmt.Errorf("reading the gzip stream: %w: %w", err, errdefs.ErrInvalidArgument)
	}
	hash := sha256.New()
	size, err := io.Copy(hash, file)
	if err != nil {
		return err
	}
	if sum := hex.EncodeToString(hash.Sum(nil)); size != header.GetSize() || sum != header.GetSha256() {
		return fmt.Errorf("received %d bytes with the SHA-256 %s, which does not match the header: %w", size, sum, errdefs.ErrInvalidArgument)
	}
	return file.Sync()
}

func isDiskFull(err error) bool { return errors.Is(err, unix.ENOSPC) || errors.Is(err, unix.EDQUOT) }

func (i installation) partialPath(sum string) string { return i.path(partialPrefix + sum) }

// partials returns the partially received binaries by their SHA-256. An upload leaves at most one.
func (i installation) partials() map[string]fs.FileInfo {
	found := map[string]fs.FileInfo{}
	entries, _ := os.ReadDir(i.path(""))
	for _, entry := range entries {
		sum, isPartial := strings.CutPrefix(entry.Name(), partialPrefix)
		if info, err := entry.Info(); isPartial && err == nil {
			found[sum] = info
		}
	}
	return found
}

// partial returns the hash and stored size of an interrupted upload that the node can resume, or nil.
func (i installation) partial() *upgradepb.Partial {
	for sum, info := range i.partials() {
		return &upgradepb.Partial{Sha256: sum, Size: info.Size()}
	}
	return nil
}

// removePartials removes the partial binaries, except the one with the SHA-256 keep.
func (i installation) removePartials(keep string) {
	for sum := range i.partials() {
		if sum != keep {
			_ = os.Remove(i.partialPath(sum))
		}
	}
}

// removeAbandonedPartials frees the space of a transfer that no node has continued, as after a rollback.
func (i installation) removeAbandonedPartials(now time.Time) {
	for sum, info := range i.partials() {
		if now.Sub(info.ModTime()) > partialLifetime {
			_ = os.Remove(i.partialPath(sum))
		}
	}
}

// chunkReader reads the chunks of an upload.
type chunkReader struct {
	stream uploadStream
	chunk  []byte
}

func (r *chunkReader) Read(p []byte) (int, error) {
	for len(r.chunk) == 0 {
		req, err := r.stream.Recv()
		if errors.Is(err, io.EOF) {
			return 0, io.EOF
		} else if err != nil {
			return 0, fmt.Errorf("%w: %w", errInterrupted, err)
		}
		r.chunk = req.GetChunk()
	}
	n := copy(p, r.chunk)
	r.chunk = r.chunk[n:]
	return n, nil
}
