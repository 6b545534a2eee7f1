// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package reverse

import (
	"bytes"
	"crypto/x509"
	"errors"
	"fmt"
	"math/big"
	"regexp"
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/internal/protocol/rejection"
)

func TestIsRevokedByTheTextOfAnOlderNode(t *testing.T) {
	const (
		released = "certificate 1f3a of the host: the certificate was revoked, or its record is lost: permission denied: join again with a new token (tombolo token create)"
		current  = "certificate 1f3a of the host: the certificate was revoked or is missing from the join store: permission denied"
		rejected = "tombolo-node 1 refused "
	)
	for greeting, want := range map[string]bool{
		rejected + released + "\n":                               true,
		rejected + current + "\n":                                true,
		rejected + current:                                       false, // the connection closed early
		current + "\n":                                           false,
		"tombolo-node 1 welcome\n":                               false,
		rejected + errTaken.Error() + "\n":                       false,
		rejected + "reading the join store: permission denied\n": false,
		rejected + "the node expects reverse://a, but the certificate has the name " + current + "\n": false,
	} {
		if err := ReadGreeting(strings.NewReader(greeting)); IsRevoked(err) != want {
			t.Errorf("IsRevoked(%v) = %t for the greeting %q", err, !want, greeting)
		}
	}
	if IsRevoked(errors.New(current)) {
		t.Error("an error that is not a greeting counts as a revocation")
	}
}

func TestReadGreetingClassifiesARejectionByItsCode(t *testing.T) {
	const revokedText = "certificate 1f3a of the host: the certificate was revoked"
	for greeting, want := range map[string]error{
		"any wording\tcode=revoked\n":       rejection.ErrRevoked,
		rejection.ErrExpired.Error() + "\n": rejection.ErrExpired,
		revokedText + "\tcode=future\n":     nil,
		"any wording\tcode=revoked":         nil, // the connection closed early
		"the name code=revoked\n":           nil,
	} {
		err := ReadGreeting(strings.NewReader("tombolo-node 1 refused " + greeting))
		if err == nil || !errors.Is(errors.Unwrap(err), want) || IsRevoked(err) != errors.Is(want, rejection.ErrRevoked) {
			t.Errorf("%q: got %v of the kind %v, want %v", greeting, err, errors.Unwrap(err), want)
		}
	}
}

func TestGreetSendsTheCodeAndTheTextOfRelease03(t *testing.T) {
	// A host of release 0.3 matches the line like this.
	revoked := regexp.MustCompile(`^tombolo-node 1 refused certificate 1f3a of the host: the certificate was revoked\b`)
	expired := regexp.MustCompile(`^tombolo-node 1 refused .*the host's certificate has expired and must be renewed$`)
	cert := &x509.Certificate{SerialNumber: big.NewInt(0x1f3a)}
	for _, tc := range []struct {
		refusal error
		line    *regexp.Regexp
		revoked bool
	}{
		{fmt.Errorf("certificate 1f3a of the host: %w", rejection.ErrRevoked), revoked, true},
		{fmt.Errorf("%s: %w", strings.Repeat("other words ", maxGreeting), rejection.ErrRevoked), revoked, true},
		{rejection.ErrExpired, expired, false},
		{errors.New("a quoted name\tcode=revoked"), regexp.MustCompile("refused a quoted name"), false},
	} {
		var sent bytes.Buffer
		if err := greet(&sent, forOlderHosts(cert, tc.refusal)); err != nil {
			t.Fatal(err)
		}
		line := strings.TrimSuffix(sent.String(), "\n")
		if !tc.line.MatchString(line) || strings.HasSuffix(line, "\tcode=revoked") != tc.revoked || IsRevoked(ReadGreeting(&sent)) != tc.revoked {
			t.Errorf("the node sent %q, want a match of %s and revoked = %t", line, tc.line, tc.revoked)
		}
	}
}
