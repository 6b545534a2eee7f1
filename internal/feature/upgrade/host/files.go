// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"encoding/json"
	"os"
	"path/filepath"

	upgradepb "github.com/tombolo-dev/tombolo/internal/feature/upgrade/pb"
	"github.com/tombolo-dev/tombolo/internal/util/atomicfile"
)

// The files in the upgrade directory beside the installed binary. candidateFile is the new binary, and is also its process name.
const (
	candidateFile = "tombolo"
	previousFile  = "previous"
	failureFile   = "failure.json"
	probationFile = "probation.json"
	// crashFile receives the fatal error of a newly installed binary. It is created at startup, and removed by a clean shutdown.
	crashFile = "crash.log"
	// partialPrefix, followed by a SHA-256, is the file name of a binary that has not been fully received and checked yet.
	partialPrefix = "partial-"
)

const failureVersion = 1

// failure describes the last failed upgrade, and is stored in failureFile.
type failure struct {
	Version int    `json:"version"`
	SHA256  string `json:"sha256"`
	Attempt string `json:"attempt,omitempty"`
	Reason  string `json:"reason"`
}

// An installation is the path of the installed binary. The upgrade's files are in a directory beside it, not in the host's root directory
// (--root), because a rename cannot cross filesystems, and because pods can write to parts of the root directory.
type installation string

// path returns the path of a file in the upgrade directory, or of the directory itself if name is empty.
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

// removeCandidate deletes the staged new binary to free disk space. It ignores errors, because the next upload reports them.
func (i installation) removeCandidate() { _ = os.Remove(i.path(candidateFile)) }

// commit installs the new binary, starts counting its crashes, and keeps the replaced binary as previousFile for a revert.
func (i installation) commit(p probation) error {
	if err := i.write(probationFile, p); err != nil {
		return err
	}
	_ = os.Remove(i.path(previousFile))
	_ = os.Link(string(i), i.path(previousFile)) // a filesystem without hard links allows upgrades, but no revert after them
	if err := i.install(candidateFile); err != nil {
		return err
	}
	return os.RemoveAll(i.path(failureFile))
}

// install atomically replaces the installed binary with a file from the upgrade directory.
func (i installation) install(name string) error {
	root, err := os.OpenRoot(filepath.Dir(string(i)))
	if err != nil {
		return err
	}
	defer root.Close()
	return atomicfile.Commit(root, filepath.Base(string(i)), filepath.Join(filepath.Base(i.path("")), name))
}

// recordFailure stores why an upgrade failed. It removes the received binary first, so that a full disk has room for the record.
func (i installation) recordFailure(sum, attempt, reason string) error {
	i.removeCandidate()
	i.removePartials("")
	return i.write(failureFile, failure{Version: failureVersion, SHA256: sum, Attempt: attempt, Reason: reason})
}

// write atomically replaces a file in the upgrade directory with record, encoded as JSON.
func (i installation) write(name string, record any) error {
	data, err := json.Marshal(record)
	if err != nil {
		return err
	}
	root, err := os.OpenRoot(i.path(""))
	if err != nil {
		return err
	}
	defer root.Close()
	return atomicfile.Write(root, name, name+".new", data, 0o600)
}

// lastFailure returns the last failed upgrade, or nil if its record is missing or unreadable. Without the record, the host merely tries the
// failed binary once more.
func (i installation) lastFailure() *upgradepb.Failure {
	var f failure
	data, _ := os.ReadFile(i.path(failureFile))
	if json.Unmarshal(data, &f) != nil || f.Version != failureVersion {
		return nil
	}
	return &upgradepb.Failure{Sha256: f.SHA256, Attempt: f.Attempt, Reason: f.Reason}
}
