// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/containerd/errdefs"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/link/pki"
	"github.com/tombolo-dev/tombolo/internal/protocol/poolca"
	"github.com/tombolo-dev/tombolo/internal/rootdir"
)

// Files stores a host's identity in a directory with mode 0700.
type Files struct {
	Dir   string
	Clock clock.Clock
}

// Authority returns the path of the node's PEM-encoded CA certificate.
func (f Files) Authority() string { return filepath.Join(f.Dir, "ca.crt") }

// Pair returns the path of the host's certificate and key. They share one file, so that they are replaced atomically.
func (f Files) Pair() string { return filepath.Join(f.Dir, rootdir.LinkPairFile) }

// requestKeyFile holds the key of a pending join request.
func (f Files) requestKeyFile() string { return filepath.Join(f.Dir, rootdir.LinkRequestKeyFile) }

// tokenIDFile holds the ID of the token that the host joined with.
func (f Files) tokenIDFile() string { return filepath.Join(f.Dir, "token") }

// RequestKey returns the PEM-encoded key for a join request or a move. The key persists until Write or Move, so that the host can repeat
// the request after a lost response or a crash.
func (f Files) RequestKey(ctx context.Context) ([]byte, error) {
	var key []byte
	err := f.locked(ctx, func() (err error) {
		if key, err = os.ReadFile(f.requestKeyFile()); err == nil {
			if _, err = pki.NewRequest(key, ""); err == nil {
				return nil
			}
		}
		if key, err = pki.NewKey(); err != nil {
			return err
		}
		return pki.WriteFile(f.requestKeyFile(), key)
	})
	return key, err
}

// Write stores the identity that a join returned.
func (f Files) Write(ctx context.Context, id *Identity) error {
	return f.locked(ctx, func() error {
		if err := f.write(id); err != nil {
			return err
		}
		if err := pki.WriteFile(f.tokenIDFile(), []byte(id.TokenID+"\n")); err != nil {
			return err
		}
		return f.removeRequestKey()
	})
}

func (f Files) removeRequestKey() error {
	if err := os.Remove(f.requestKeyFile()); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("removing the key of the join request: %w", err)
	}
	return nil
}

// Move stores the result of [Move] for the certificate previous. The CA of the stored certificate stays on the disk at every moment. Move
// does nothing if the host has since joined again.
func (f Files) Move(ctx context.Context, id *Identity, previous *x509.Certificate) error {
	return f.locked(ctx, func() error {
		if now, err := f.Leaf(); err != nil || now.Subject.SerialNumber != previous.Subject.SerialNumber {
			return err
		}
		former, err := pki.ReadFile(f.Authority())
		if err != nil {
			return err
		}
		if !bytes.Contains(former, id.Authority) {
			if err := pki.WriteFile(f.Authority(), slices.Concat(id.Authority, former)); err != nil {
				return err
			}
		}
		if err := pki.WriteFile(f.Pair(), slices.Concat(id.Certificate, id.Key)); err != nil {
			return err
		}
		if err := pki.WriteFile(f.Authority(), id.Authority); err != nil {
			return err
		}
		return f.removeRequestKey()
	})
}

// Issuer reads the CA certificate that has signed the host's certificate.
func (f Files) Issuer() (*x509.Certificate, error) {
	leaf, err := f.Leaf()
	if err != nil {
		return nil, err
	}
	bundle, err := pki.ReadFile(f.Authority())
	if err != nil {
		return nil, err
	}
	if ca := poolca.IssuerIn(bundle, leaf); ca != nil {
		return ca, nil
	}
	return nil, fmt.Errorf("%s lacks the CA of %s: %w", f.Authority(), f.Pair(), errdefs.ErrNotFound)
}

// Renew stores the renewal of the certificate previous. It does nothing if the host has since joined again.
func (f Files) Renew(ctx context.Context, id *Identity, previous *x509.Certificate) error {
	return f.locked(ctx, func() error {
		if now, err := f.Leaf(); err != nil || !now.Equal(previous) {
			return err
		}
		return f.write(id)
	})
}

// Remove deletes the identity, but not the key of a pending join request. It is idempotent.
func (f Files) Remove(ctx context.Context) error {
	return f.locked(ctx, func() error {
		for _, path := range []string{f.Pair(), f.Authority(), f.tokenIDFile()} {
			if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return fmt.Errorf("removing the host's identity: %w", err)
			}
		}
		return nil
	})
}

func (f Files) write(id *Identity) error {
	if err := pki.WriteFile(f.Authority(), id.Authority); err != nil {
		return err
	}
	return pki.WriteFile(f.Pair(), slices.Concat(id.Certificate, id.Key))
}

func (f Files) locked(ctx context.Context, do func() error) error {
	if err := os.MkdirAll(f.Dir, 0o700); err != nil {
		return fmt.Errorf("creating the host's certificate directory: %w", err)
	}
	return locked(ctx, filepath.Join(f.Dir, rootdir.LinkLockFile), do)
}

// Leaf reads the host's certificate. It returns NotFound if the host has not joined.
func (f Files) Leaf() (*x509.Certificate, error) {
	cert, err := readCertificate(f.Pair())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("this host has not joined a node: %s does not exist: %w", f.Pair(), errdefs.ErrNotFound)
	}
	if err != nil {
		return nil, fmt.Errorf("reading the host's certificate in %s: %w", f.Pair(), err)
	}
	return cert, nil
}

// readCertificate parses the first PEM block of a file.
func readCertificate(path string) (*x509.Certificate, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	block, _ := pem.Decode(data)
	if block == nil {
		return nil, fmt.Errorf("no PEM block found: %w", errdefs.ErrInvalidArgument)
	}
	return x509.ParseCertificate(block.Bytes)
}

// Joined returns the host's certificate if the CA that token pins issued it, and reports whether the host joined with this token.
// cert is nil if its key is missing or it has expired by the local clock. Joined cannot detect revocation.
func (f Files) Joined(token Token) (cert *x509.Certificate, byToken bool) {
	if cert = f.IssuedBy(token); cert == nil || f.Clock.Now().After(cert.NotAfter) {
		return nil, false
	}
	id, err := os.ReadFile(f.tokenIDFile())
	return cert, err == nil && strings.TrimSpace(string(id)) == token.ID
}

// IssuedBy returns the host's certificate, even if it has expired, if the CA that token pins issued it and the host has its key.
func (f Files) IssuedBy(token Token) *x509.Certificate {
	ca, err := f.Issuer()
	if err != nil || hashOf(ca) != token.caHash {
		return nil
	}
	pair, err := tls.LoadX509KeyPair(f.Pair(), f.Pair())
	if err != nil {
		return nil
	}
	return pair.Leaf
}
