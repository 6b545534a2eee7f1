// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/containerd/errdefs"
	"github.com/gofrs/flock"

	"github.com/tombolo-dev/tombolo/internal/util/atomicfile"
)

// File names in a Store.
const (
	caCertFile      = "ca.crt"
	caKeyFile       = "ca" + keySuffix
	keySuffix       = ".key"
	nodePrefix      = "node-"
	temporaryPrefix = ".tmp-"
)

// ErrDamaged means that the CA's files exist but are invalid.
var ErrDamaged = errors.New("damaged CA")

// Files holds the paths of a certificate and its key.
type Files struct {
	CertFile string
	KeyFile  string
}

// Store keeps a CA and the certificates it issued in one directory: ca.crt, ca.key, host-NAME.crt, host-NAME.key, node-NAME.crt
// and node-NAME.key. It creates the directory with mode 0700 and the files with mode 0600.
type Store struct {
	dir       string
	overwrite bool
}

// NewStore returns the store in dir, which need not exist yet. Unless overwrite is set, replacing a file fails with AlreadyExists.
func NewStore(dir string, overwrite bool) *Store {
	return &Store{dir: dir, overwrite: overwrite}
}

// Init creates a new CA in the store.
func (s *Store) Init(name string, life Lifetime) (*Files, error) {
	ca, err := NewCA(name, life)
	if err != nil {
		return nil, err
	}
	return s.write(&Files{CertFile: s.AuthorityFile(), KeyFile: filepath.Join(s.dir, caKeyFile)}, ca.Pair())
}

// IssueHost issues a host certificate and writes it to the store.
func (s *Store) IssueHost(name string, addresses []string, life Lifetime) (*Files, error) {
	return s.issue("host-", name, func(a *CA) (*Pair, error) { return a.IssueHost(name, addresses, life) })
}

// IssueNode issues a node certificate and writes it to the store.
func (s *Store) IssueNode(name string, life Lifetime) (*Files, error) {
	return s.issue(nodePrefix, name, func(a *CA) (*Pair, error) { return a.IssueNode(name, life) })
}

// NodeFiles returns the paths of a node's certificate and key, which need not exist.
func (s *Store) NodeFiles(name string) *Files { return s.files(nodePrefix + name) }

func (s *Store) files(base string) *Files {
	return &Files{CertFile: filepath.Join(s.dir, base+".crt"), KeyFile: filepath.Join(s.dir, base+keySuffix)}
}

// AuthorityFile returns the path of the CA certificate. Every host and node needs a copy of it.
func (s *Store) AuthorityFile() string { return filepath.Join(s.dir, caCertFile) }

func (s *Store) issue(prefix, name string, sign func(*CA) (*Pair, error)) (*Files, error) {
	ca, err := s.Authority()
	if err != nil {
		return nil, err
	}
	pair, err := sign(ca)
	if err != nil {
		return nil, err
	}
	return s.write(s.files(prefix+name), *pair)
}

// Authority loads the store's CA. It returns NotFound if the store has none.
func (s *Store) Authority() (*CA, error) {
	certPEM, err := ReadFile(s.AuthorityFile())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("no CA found in %s: %w", s.dir, errdefs.ErrNotFound)
	}
	if err != nil {
		return nil, fmt.Errorf("reading the CA certificate: %w", err)
	}
	keyPEM, err := ReadFile(filepath.Join(s.dir, caKeyFile))
	if err != nil {
		return nil, fmt.Errorf("reading the CA key: %w", err)
	}
	ca, err := ParseCA(certPEM, keyPEM)
	if err != nil {
		return nil, fmt.Errorf("%w in %s: %w", ErrDamaged, s.dir, err)
	}
	return ca, nil
}

// write stores a key pair, unless that would replace a file without s.overwrite.
func (s *Store) write(files *Files, pair Pair) (*Files, error) {
	if err := os.MkdirAll(s.dir, 0o700); err != nil {
		return nil, fmt.Errorf("creating directory %s: %w", s.dir, err)
	}
	err := withLockedDir(s.dir, func(root *os.Root) error {
		for _, path := range []string{files.CertFile, files.KeyFile} {
			if _, err := os.Lstat(path); err == nil && !s.overwrite {
				return fmt.Errorf("refusing to overwrite %s: %w", path, errdefs.ErrAlreadyExists)
			}
		}
		return writePair(root, files, pair)
	})
	if err != nil {
		return nil, err
	}
	return files, nil
}

// writePair stages both files before it replaces either. It replaces the key last, because the old key cannot be recovered.
func writePair(root *os.Root, files *Files, pair Pair) error {
	key, cert := temporaryName(), temporaryName()
	if err := atomicfile.Stage(root, key, pair.KeyPEM, 0o600); err != nil {
		return fmt.Errorf("writing %s: %w", files.KeyFile, err)
	}
	if err := atomicfile.Stage(root, cert, pair.CertificatePEM, 0o600); err != nil {
		return errors.Join(fmt.Errorf("writing %s: %w", files.CertFile, err), root.Remove(key))
	}
	// Commit would sync the directory between the two renames, prolonging the time in which certificate and key do not match.
	if err := root.Rename(cert, filepath.Base(files.CertFile)); err != nil {
		return errors.Join(fmt.Errorf("writing %s: %w", files.CertFile, err), root.Remove(cert), root.Remove(key))
	}
	if err := atomicfile.Commit(root, filepath.Base(files.KeyFile), key); err != nil {
		return fmt.Errorf("writing %s: %w", files.KeyFile, err)
	}
	return nil
}

// WriteFile replaces a file atomically and durably, with mode 0600. It preserves the owner, so that an unprivileged process can
// still read its file after root has replaced it.
func WriteFile(path string, data []byte) error {
	return withLockedDir(filepath.Dir(path), func(root *os.Root) error {
		temp := temporaryName()
		if err := atomicfile.Stage(root, temp, data, 0o600); err != nil {
			return fmt.Errorf("writing %s: %w", path, err)
		}
		if err := copyOwner(root, temp, path); err != nil {
			return errors.Join(fmt.Errorf("writing %s: %w", path, err), root.Remove(temp))
		}
		if err := atomicfile.Commit(root, filepath.Base(path), temp); err != nil {
			return fmt.Errorf("writing %s: %w", path, err)
		}
		return nil
	})
}

func temporaryName() string { return temporaryPrefix + rand.Text() }

// copyOwner sets the owner of temp to the owner of the file at path, if that file exists.
func copyOwner(root *os.Root, temp, path string) error {
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return chownLike(root, temp, info)
}

// withLockedDir calls do with the directory locked, after removing temporary files of killed writers, which may contain keys.
func withLockedDir(path string, do func(*os.Root) error) error {
	root, err := os.OpenRoot(path)
	if err != nil {
		return fmt.Errorf("locking directory %s: %w", path, err)
	}
	defer root.Close()
	// Windows and some network filesystems cannot lock directories. There, a temporary file may belong to an active writer and must be kept.
	if lock := flock.New(path, flock.SetFlag(os.O_RDONLY)); lock.Lock() == nil {
		defer lock.Close()
		if err := removeTemporary(root); err != nil {
			return fmt.Errorf("removing stale temporary files in %s: %w", path, err)
		}
	}
	return do(root)
}

func removeTemporary(root *os.Root) error {
	names, err := fs.Glob(root.FS(), temporaryPrefix+"*")
	for _, name := range names {
		err = errors.Join(err, root.Remove(name))
	}
	return err
}
