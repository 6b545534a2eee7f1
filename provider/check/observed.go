// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package check

import (
	"crypto/x509"
	"time"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/host"
	"github.com/tombolo-dev/tombolo/link"
	"github.com/tombolo-dev/tombolo/link/pki"
)

// Observed is the data that Observe collects and Evaluate consumes.
type Observed struct {
	Target link.Target
	// Node is the node name, or "" if none was configured.
	Node string
	// Version is the version of this binary.
	Version string
	// Now is the local time at which data collection finished.
	Now time.Time

	// LinkErr is set if the host is unreachable. Untried means that setup failed before a connection was attempted.
	LinkErr error
	Untried bool
	// Machine holds the host's facts, or nil if they are unavailable. RoundTrip is the duration of the request for them, and
	// MachineAt is the local time at its midpoint.
	Machine    *host.Facts
	MachineErr error
	MachineAt  time.Time
	RoundTrip  time.Duration

	Runtime    *runtimeapi.VersionResponse
	RuntimeErr error
	Status     *runtimeapi.StatusResponse
	StatusErr  error
	ImagesErr  error

	Certificates []Certificate
	// Exposed lists the private keys that all users of this machine can access.
	Exposed []pki.Exposure
	// Identities has one entry per API credential. It is empty if none was configured.
	Identities []Identity
}

// Certificate is a certificate that the link or API server access depends on.
type Certificate struct {
	// What describes the certificate, including the flag and file that it comes from.
	What string
	// Leaf is nil if the certificate could not be read; Err holds the reason.
	Leaf *x509.Certificate
	Err  error
	// Name is the DNS name or IP address that the certificate must be valid for. "" skips that check.
	Name string
	// Roots are the CAs that the certificate must chain to, through the intermediates in Chain. nil skips that check.
	Roots *x509.CertPool
	Chain []*x509.Certificate
	Usage x509.ExtKeyUsage
	// Remedy explains how to replace the certificate.
	Remedy string
}

// Identity is the user that an API credential authenticates as, and that user's permissions.
type Identity struct {
	// Source describes where the credential comes from.
	Source string
	// Server and ServerVersion are the API server's address and reported version.
	Server        string
	ServerVersion string
	User          string
	// Err is set if the credential could not be loaded or the API server request failed.
	Err error
	// Node is true for the node's own credential and false for a bootstrap credential.
	Node bool
	// Impersonated means that the credential impersonates the node.
	Impersonated bool
	Answers      []Answer
}

// Answer is the result of a SelfSubjectAccessReview for one permission.
type Answer struct {
	Right   Permission
	Allowed bool
	// Err is set if the review request failed.
	Err error
}
