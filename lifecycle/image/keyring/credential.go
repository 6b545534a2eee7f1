// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package keyring

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"log/slog"

	"k8s.io/apimachinery/pkg/types"
)

// Source identifies the Secret that a credential comes from. A recreated Secret has a new UID and is a different source.
type Source struct {
	Namespace string    `json:"namespace"`
	Name      string    `json:"name"`
	UID       types.UID `json:"uid"`
}

// Credential is a username and password for a registry.
type Credential struct {
	Username string
	Password string
	Source   Source
}

// String names the credential's Secret and omits the username and password.
func (c Credential) String() string {
	return fmt.Sprintf("credential of secret %s/%s", c.Source.Namespace, c.Source.Name)
}

// GoString returns the same redacted text as String.
func (c Credential) GoString() string { return c.String() }

// LogValue returns the same redacted text as String.
func (c Credential) LogValue() slog.Value { return slog.StringValue(c.String()) }

// Hash returns a hash of the username and password, independent of the source Secret. It must not leave the process, because
// a weak password could be brute-forced from it.
func (c Credential) Hash() string {
	h := sha256.New()
	fmt.Fprintf(h, "%d:%s%s", len(c.Username), c.Username, c.Password)
	return hex.EncodeToString(h.Sum(nil))
}
