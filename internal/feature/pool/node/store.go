// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"fmt"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/util/retry"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/protocol/joinproto"
	"github.com/tombolo-dev/tombolo/internal/util/apierr"
	"github.com/tombolo-dev/tombolo/link/pki"
)

const (
	// formatVersion is the version of the Secret's keys and of the claims.
	formatVersion = "1"

	keyVersion = "version"
	keyCACert  = "ca.crt"
	keyCAKey   = "ca.key"

	caValidity = 10 * 365 * 24 * time.Hour
)

// conflictBackoff paces the retries of a compare-and-swap.
var conflictBackoff = wait.Backoff{Duration: 10 * time.Millisecond, Factor: 1.5, Jitter: 1, Steps: 10}

// Store is a pool's state in the API: one Secret, and one Lease per slot, named after the Secret and the slot's index. The Store
// creates none of these objects, so that RBAC can restrict it to their names.
type Store struct {
	client kubernetes.Interface
	secret types.NamespacedName
	clock  clock.PassiveClock
}

// NewStore returns the Store of the pool whose Secret is secret.
func NewStore(client kubernetes.Interface, secret types.NamespacedName, clk clock.PassiveClock) *Store {
	return &Store{client: client, secret: secret, clock: clk}
}

func (s *Store) readSecret(ctx context.Context) (*v1.Secret, error) {
	secret, err := s.client.CoreV1().Secrets(s.secret.Namespace).Get(ctx, s.secret.Name, metav1.GetOptions{})
	if err != nil {
		return nil, fmt.Errorf("reading the pool's Secret %s: %w", s.secret, apierr.Classify(err))
	}
	return secret, s.checkVersion(secret)
}

func (s *Store) checkVersion(secret *v1.Secret) error {
	if version := string(secret.Data[keyVersion]); len(secret.Data) > 0 && version != formatVersion {
		return fmt.Errorf("the Secret %s has the pool format %q, but this release reads %q: upgrade Tombolo, or name an empty Secret in --pool-secret: %w",
			s.secret, version, formatVersion, errdefs.ErrFailedPrecondition)
	}
	return nil
}

// updateSecret applies change to the Secret, and writes it if change returns true. A conflict repeats the call.
func (s *Store) updateSecret(ctx context.Context, change func(*v1.Secret) (bool, error)) error {
	return retry.RetryOnConflict(conflictBackoff, func() error {
		secret, err := s.readSecret(ctx)
		if err != nil {
			return err
		}
		if changed, err := change(secret); err != nil || !changed {
			return err
		}
		if _, err := s.client.CoreV1().Secrets(s.secret.Namespace).Update(ctx, secret, metav1.UpdateOptions{}); err != nil {
			return fmt.Errorf("updating the pool's Secret %s: %w", s.secret, apierr.Classify(err))
		}
		return nil
	})
}

// ensureCA returns the pool's CA, and creates it if the Secret is empty.
func (s *Store) ensureCA(ctx context.Context, pool string) (ca *pki.CA, err error) {
	err = s.updateSecret(ctx, func(secret *v1.Secret) (_ bool, err error) {
		if len(secret.Data) > 0 {
			ca, err = s.parseCA(secret)
			return false, err
		}
		if ca, err = pki.NewCA(joinproto.PoolCAPrefix+pool, pki.Lifetime{From: s.clock.Now(), Validity: caValidity}); err != nil {
			return false, err
		}
		secret.Data = dataOf(ca)
		return addReleases(secret, releases{Complete: true})
	})
	return ca, err
}

func dataOf(ca *pki.CA) map[string][]byte {
	return map[string][]byte{keyVersion: []byte(formatVersion), keyCACert: ca.Pair().CertificatePEM, keyCAKey: ca.Pair().KeyPEM}
}

func (s *Store) parseCA(secret *v1.Secret) (*pki.CA, error) {
	if len(secret.Data) == 0 {
		return nil, fmt.Errorf("the Secret %s has no CA yet: start the pool's pods, or restart them if the Secret was replaced: %w", s.secret, errdefs.ErrFailedPrecondition)
	}
	ca, err := pki.ParseCA(secret.Data[keyCACert], secret.Data[keyCAKey])
	if err != nil {
		return nil, fmt.Errorf("the Secret %s is damaged: restore it, or remove its data and join the hosts again: %w", s.secret, err)
	}
	return ca, nil
}
