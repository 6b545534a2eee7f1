// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package identity

import (
	"crypto/tls"
	"encoding/pem"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"k8s.io/client-go/util/certificate"
	"k8s.io/client-go/util/keyutil"
	"k8s.io/klog/v2"
)

// store implements certificate.Store. It keeps the latest key pair in memory and, if a directory is configured, on disk.
type store struct {
	// files persists key pairs in dir, under names that start with prefix. It is nil if nothing is persisted.
	files       certificate.Store
	dir, prefix string
	logger      *slog.Logger
	// changed is called after each new key pair is stored.
	changed func()

	pair atomic.Pointer[tls.Certificate]
}

var _ certificate.Store = (*store)(nil)

// openStore opens the store for the key pairs named prefix. It never fails: if dir is not writable, new pairs stay in memory, and
// an unreadable pair is ignored so that a new certificate is requested.
func openStore(dir, prefix string, logger *slog.Logger, changed func()) *store {
	s := &store{dir: dir, prefix: prefix, logger: logger, changed: changed}
	if dir == "" {
		return s
	}
	files, err := certificate.NewFileStoreWithLogger(klog.Background().V(2), prefix, dir, dir, "", "")
	if err != nil {
		logger.Warn("Failed to open the certificate store; certificates are kept in memory only and requested again at every start", "dir", dir, "error", err)
		return s
	}
	pair, err := files.Current()
	var none *certificate.NoCertKeyError
	switch {
	case err == nil:
		s.pair.Store(pair)
	case !errors.As(err, &none):
		logger.Warn("Failed to read the stored certificate; requesting a new one", "dir", dir, "error", err)
	}
	if err := writable(dir); err != nil {
		logger.Warn("Failed to write to --cert-dir; new certificates are kept in memory only", "dir", dir, "error", err)
		return s
	}
	s.files = files
	return s
}

// writable creates dir and verifies that files can be created in it.
func writable(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	f, err := os.CreateTemp(dir, ".probe-")
	if err != nil {
		return err
	}
	return errors.Join(f.Close(), os.Remove(f.Name()))
}

// Current returns the current key pair, or a NoCertKeyError.
func (s *store) Current() (*tls.Certificate, error) {
	if pair := s.get(); pair != nil {
		return pair, nil
	}
	return nil, errNoPair()
}

// errNoPair returns the error by which certificate managers recognize an empty store.
func errNoPair() error {
	none := certificate.NoCertKeyError("no certificate has been issued yet")
	return &none
}

// Update stores a new key pair. If writing it to disk fails, the pair is still used and kept in memory.
func (s *store) Update(certPEM, keyPEM []byte) (*tls.Certificate, error) {
	pair, err := tls.X509KeyPair(certPEM, keyPEM) // fills in Leaf
	if err != nil {
		return nil, fmt.Errorf("parsing the new certificate: %w", err)
	}
	if s.files != nil {
		if _, err := s.files.Update(certPEM, keyPEM); err != nil {
			s.logger.Warn("Failed to store the new certificate, which is kept in memory only; check that --cert-dir is writable and has free space", "dir", s.dir, "error", err)
		}
		s.prune()
	}
	s.pair.Store(&pair)
	s.changed()
	return &pair, nil
}

// prune removes superseded and partially written key pairs. Their keys are no longer needed, and a cluster may issue a new
// certificate every few minutes.
func (s *store) prune() {
	current, err := os.Readlink(filepath.Join(s.dir, s.prefix+"-current.pem"))
	if err != nil {
		return // without the symlink, the current pair is unknown
	}
	entries, err := os.ReadDir(s.dir)
	for _, entry := range entries {
		old, _ := filepath.Match(s.prefix+"-????-??-??-??-??-??.pem", entry.Name())
		if old && entry.Name() != filepath.Base(current) {
			err = errors.Join(err, os.Remove(filepath.Join(s.dir, entry.Name())))
		}
	}
	if err != nil {
		s.logger.Warn("Failed to remove old certificates and keys from --cert-dir", "dir", s.dir, "error", err)
	}
}

// get returns the current key pair, or nil. The pair is shared and must not be modified.
func (s *store) get() *tls.Certificate { return s.pair.Load() }

// state returns the current key pair and its status at now.
func (s *store) state(now time.Time) state {
	pair := s.get()
	return state{pair, statusAt(pair, now)}
}

// forget drops the key pair from memory, so that a new certificate is requested.
func (s *store) forget() { s.pair.Store(nil) }

// encode returns the PEM-encoded certificate chain and private key.
func encode(pair *tls.Certificate) (certPEM, keyPEM []byte, err error) {
	for _, der := range pair.Certificate {
		certPEM = append(certPEM, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})...)
	}
	keyPEM, err = keyutil.MarshalPrivateKeyToPEM(pair.PrivateKey)
	return certPEM, keyPEM, err
}
