// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/containerd/errdefs"
	"golang.org/x/sys/unix"

	upgradepb "github.com/tombolo-dev/tombolo/internal/feature/upgrade/pb"
	"github.com/tombolo-dev/tombolo/internal/util/atomicfile"
)

// The files of an installation's directory. The candidate's name is also its process name.
const (
	candidateFile   = "tombolo"
	previousFile    = "previous"
	failureFile     = "failure.json"
	failureTempFile = "failure.new"
)

const failureVersion = 1

// failure is the content of failureFile.
type failure struct {
	Version int    `json:"version"`
	SHA256  string `json:"sha256"`
	Attempt string `json:"attempt,omitempty"`
	Reason  string `json:"reason"`
}

// An installation is the path of the installed binary. Its files are in a directory beside it, because a rename needs one
// filesystem, and because pods can write to parts of the root directory.
type installation string

// path returns the path of a file, or that of the directory if name is empty.
func (i installation) path(name string) string {
	dir, binary := filepath.Split(string(i))
	return filepath.Join(dir, "."+binary+".upgrade", name)
}

// RemoveFiles removes what upgrades have stored beside the installed binary at this path, and returns the directory, or "" if
// there was none.
func RemoveFiles(binary string) (string, error) {
	dir := installation(binary).path("")
	if _, err := os.Lstat(dir); err != nil {
		return "", nil //nolint:nilerr // on a read-only filesystem, removing a missing directory would fail
	}
	return dir, os.RemoveAll(dir)
}

// receive stores a gzip stream as the candidate, if it matches the header.
func (i installation) receive(header *upgradepb.Header, compressed io.Reader) (err error) {
	if err := os.MkdirAll(i.path(""), 0o700); err != nil {
		return err
	}
	i.removeCandidate()                                                                       // the tombolo-dns of an earlier trial may still run from the old file
	file, err := os.OpenFile(i.path(candidateFile), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o755) //nolint:gosec // a binary
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	// A full disk fails before the transfer, which may be metered. Not every filesystem supports this call.
	if err := unix.Fallocate(int(file.Fd()), unix.FALLOC_FL_KEEP_SIZE, 0, header.GetSize()); isDiskFull(err) {
		return err
	}
	hash, size := sha256.New(), int64(0)
	data, err := gzip.NewReader(compressed)
	if err == nil {
		size, err = io.Copy(io.MultiWriter(file, hash), io.LimitReader(data, header.GetSize()+1))
	}
	if _, local := errors.AsType[*fs.PathError](err); local {
		return err
	} else if err != nil {
		return fmt.Errorf("reading the gzip stream: %w: %w", err, errdefs.ErrInvalidArgument)
	}
	if sum := hex.EncodeToString(hash.Sum(nil)); size != header.GetSize() || sum != header.GetSha256() {
		return fmt.Errorf("received %d bytes with the SHA-256 %s, which does not match the header: %w", size, sum, errdefs.ErrInvalidArgument)
	}
	return file.Sync()
}

func isDiskFull(err error) bool { return errors.Is(err, unix.ENOSPC) || errors.Is(err, unix.EDQUOT) }

// removeCandidate frees the candidate's space. If that fails, the next upload reports the file.
func (i installation) removeCandidate() { _ = os.Remove(i.path(candidateFile)) }

// commit installs the candidate, and keeps the installed binary as previousFile.
func (i installation) commit() error {
	root, err := os.OpenRoot(filepath.Dir(string(i)))
	if err != nil {
		return err
	}
	defer root.Close()
	_ = os.Remove(i.path(previousFile))
	_ = os.Link(string(i), i.path(previousFile)) // only the owner uses this copy, and not every filesystem has hard links
	if err := atomicfile.Commit(root, filepath.Base(string(i)), filepath.Join(filepath.Base(i.path("")), candidateFile)); err != nil {
		return err
	}
	return os.RemoveAll(i.path(failureFile))
}

// recordFailure removes the candidate first, so that a full disk has room for the record.
func (i installation) recordFailure(sum, attempt, reason string) error {
	i.removeCandidate()
	data, err := json.Marshal(failure{Version: failureVersion, SHA256: sum, Attempt: attempt, Reason: reason})
	if err != nil {
		return err
	}
	root, err := os.OpenRoot(i.path(""))
	if err != nil {
		return err
	}
	defer root.Close()
	return atomicfile.Write(root, failureFile, failureTempFile, data, 0o600)
}

// lastFailure returns nil unless there is a readable record. A lost record costs one more trial.
func (i installation) lastFailure() *upgradepb.Failure {
	var f failure
	data, _ := os.ReadFile(i.path(failureFile))
	if json.Unmarshal(data, &f) != nil || f.Version != failureVersion {
		return nil
	}
	return &upgradepb.Failure{Sha256: f.SHA256, Attempt: f.Attempt, Reason: f.Reason}
}
