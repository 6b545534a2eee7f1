// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package reverse

import (
	"errors"
	"strings"
	"testing"
)

func TestOnlyTheGreetingForARevokedCertificateIsRevoked(t *testing.T) {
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
