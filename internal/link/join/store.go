// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/containerd/errdefs"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/link/pki"
)

const (
	storeFile = "ledger.json"
	lockFile  = "lock"
	// caValidity applies to the CA and the node's certificate. Their keys share a directory, so a shorter validity gains nothing.
	caValidity = 10 * 365 * 24 * time.Hour
	// tokenRetention is how long a token's record is kept after expiry, to report whether it was used.
	tokenRetention = 7 * 24 * time.Hour
	// maxCertificates bounds the store's size if a faulty or hostile host renews in a loop. A host needs only two certificates.
	maxCertificates = 32
)

// Store is a node's join directory: its CA, its own certificate, the join tokens and the list of valid host certificates. The
// directory has mode 0700, because read access is enough to impersonate the node.
type Store struct {
	dir   string
	clock clock.Clock
	// ca is loaded once, because it never changes.
	ca *pki.CA
}

// TokenRecord is the stored form of a join token.
type TokenRecord struct {
	ID string `json:"id"`
	// Hash is the SHA-256 hash of the secret.
	Hash    []byte    `json:"hash"`
	Expires time.Time `json:"expires"`
	// Used is when the token was redeemed, zero if it is unused. UsedBy is the address of the peer that redeemed it.
	Used   time.Time `json:"used,omitzero"`
	UsedBy string    `json:"usedBy,omitempty"`
	// Key is the hash of the public key that redeemed the token. That key may redeem it again until it expires, in case the
	// response was lost. Revoke clears Key.
	Key []byte `json:"key,omitempty"`
}

// CertificateRecord is the stored form of a host certificate that has not been revoked.
type CertificateRecord struct {
	Serial   string    `json:"serial"`
	Issued   time.Time `json:"issued"`
	NotAfter time.Time `json:"notAfter"`
	// By names the credential that authorized the certificate: "token ID" or "certificate SERIAL".
	By string `json:"by"`
	// Lineage is the ID of the token that the host joined with. Renewed certificates inherit it.
	Lineage string `json:"lineage,omitempty"`
}

// Content is the content of the store's ledger.json.
type Content struct {
	// Host is the name of the node's host.
	Host         string              `json:"host"`
	Tokens       []TokenRecord       `json:"tokens"`
	Certificates []CertificateRecord `json:"certificates"`
}

// OpenStore opens the store in dir. It returns NotFound if no node has initialized dir.
func OpenStore(dir string, clk clock.Clock) (*Store, error) {
	s := &Store{dir: dir, clock: clk}
	if _, err := s.Read(); err != nil {
		return nil, err
	}
	return s.withCA()
}

func (s *Store) withCA() (_ *Store, err error) {
	s.ca, err = pki.NewStore(s.dir, false).Authority()
	if err != nil {
		return nil, s.damaged(err)
	}
	return s, nil
}

// damaged adds the remedy to an error about an initialized store that cannot be loaded.
func (s *Store) damaged(err error) error {
	return fmt.Errorf("%s is damaged: restore it, or start the node with an empty directory and join the host again: %w", s.dir, err)
}

// EnsureStore opens the store for the named host, and initializes it first if necessary.
func EnsureStore(dir, host string, clk clock.Clock) (*Store, error) {
	s := &Store{dir: dir, clock: clk}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("creating the join directory: %w", err)
	}
	if s.hasForeignKeys() {
		return nil, fmt.Errorf("%s already contains keys, possibly from tombolo pki, but the node creates its own CA: use an empty directory: %w", dir, errdefs.ErrInvalidArgument)
	}
	err := s.locked(context.Background(), func() error {
		content, err := s.Read()
		switch {
		case errdefs.IsNotFound(err):
			return s.initialize(host)
		case err != nil:
			return err
		case content.Host != host:
			return fmt.Errorf("%s belongs to host %q, not %q: use a separate directory for each node: %w", dir, content.Host, host, errdefs.ErrInvalidArgument)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return s.withCA()
}

// hasForeignKeys reports whether the directory has keys that a Store did not create. A Store always creates its lock file first.
func (s *Store) hasForeignKeys() bool {
	_, err := os.Lstat(filepath.Join(s.dir, lockFile))
	return errors.Is(err, fs.ErrNotExist) && len(pki.KeysIn(s.dir)) > 0
}

// initialize creates the CA and the node's certificate. It writes storeFile last, because that file marks the store as initialized.
func (s *Store) initialize(host string) error {
	certs := pki.NewStore(s.dir, true)
	life := pki.Lifetime{From: s.clock.Now(), Validity: caValidity}
	if _, err := certs.Init("tombolo "+host, life); err != nil {
		return err
	}
	life.Validity -= 24 * time.Hour // a certificate must not outlive its CA
	if _, err := certs.IssueNode(host, life); err != nil {
		return err
	}
	return s.write(&Content{Host: host, Certificates: []CertificateRecord{}}) // nil would record a revocation
}

// NodeFiles returns the paths of the CA certificate and the node's certificate and key in a join directory. They need not exist.
func NodeFiles(dir, host string) (ca, cert, key string) {
	certs := pki.NewStore(dir, false)
	files := certs.NodeFiles(host)
	return certs.AuthorityFile(), files.CertFile, files.KeyFile
}

// Read returns the store's content. It ignores unknown fields, so that a rollback can read a newer release's file.
func (s *Store) Read() (*Content, error) {
	data, err := os.ReadFile(filepath.Join(s.dir, storeFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("join directory %s is not initialized: start tombolo node with it first: %w", s.dir, errdefs.ErrNotFound)
	}
	if err != nil {
		return nil, fmt.Errorf("reading the join store: %w", err)
	}
	content := &Content{}
	if err := json.NewDecoder(bytes.NewReader(data)).Decode(content); err != nil {
		return nil, s.damaged(fmt.Errorf("reading %s: %w", storeFile, err))
	}
	if content.Host == "" { // an unrelated JSON object must not pass for an empty store
		return nil, s.damaged(fmt.Errorf("reading %s: the host field is missing", storeFile))
	}
	return content, nil
}

// update performs a read-modify-write of the store under its lock. If do fails, nothing is written.
func (s *Store) update(ctx context.Context, do func(*Content, time.Time) error) error {
	return s.locked(ctx, func() error {
		content, err := s.Read()
		if err != nil {
			return err
		}
		now := s.clock.Now()
		content.pruneTokens(now)
		if err := do(content, now); err != nil {
			return err
		}
		return s.write(content)
	})
}

// pruneTokens drops tokens that expired more than tokenRetention ago. Certificates are never pruned by age, because a temporarily
// wrong clock would lock the host out permanently; TLS enforces their expiry.
func (c *Content) pruneTokens(now time.Time) {
	c.Tokens = slices.DeleteFunc(c.Tokens, func(t TokenRecord) bool { return now.Sub(t.Expires) > tokenRetention })
}

// add records a certificate. Above maxCertificates, it drops the oldest one whose serial is not inUse.
func (c *Content) add(r CertificateRecord, inUse string) {
	c.Certificates = append(c.Certificates, r)
	if len(c.Certificates) <= maxCertificates {
		return
	}
	oldest := slices.IndexFunc(c.Certificates, func(r CertificateRecord) bool { return r.Serial != inUse })
	c.Certificates = slices.Delete(c.Certificates, oldest, oldest+1)
}

// Good returns the unexpired certificates, oldest first.
func (c *Content) Good(now time.Time) []CertificateRecord {
	return slices.DeleteFunc(slices.Clone(c.Certificates), func(r CertificateRecord) bool { return now.After(r.NotAfter) })
}

func (s *Store) write(content *Content) error {
	data, err := json.MarshalIndent(content, "", " ")
	if err != nil {
		return fmt.Errorf("encoding the join store: %w", err)
	}
	return pki.WriteFile(filepath.Join(s.dir, storeFile), append(data, '\n'))
}

func (s *Store) locked(ctx context.Context, do func() error) error {
	return locked(ctx, filepath.Join(s.dir, lockFile), do)
}
