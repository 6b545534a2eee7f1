// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pki

// Authority is a certificate authority.
//
// Deprecated: Use CA.
type Authority = CA

// NewAuthority creates a self-signed CA.
//
// Deprecated: Use NewCA.
func NewAuthority(name string, life Lifetime) (*CA, error) { return NewCA(name, life) }

// ParseAuthority parses a PEM-encoded CA.
//
// Deprecated: Use ParseCA.
func ParseAuthority(certPEM, keyPEM []byte) (*CA, error) { return ParseCA(certPEM, keyPEM) }
