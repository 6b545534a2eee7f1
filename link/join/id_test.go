// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"strings"
	"testing"

	"github.com/containerd/errdefs"
)

func TestIDOfATokenIsFoundAndItsSecretIsNotShown(t *testing.T) {
	l, _ := testStore(t)
	token := create(t, l)
	text := token.Text()
	secret := strings.Split(text, ".")[2]
	for _, given := range []string{token.ID, text, text + "@node:8470", token.String()} {
		if id, err := ParseID(given); err != nil || id != token.ID {
			t.Errorf("%q: %q, %v", given, id, err)
		}
	}
	for _, given := range []string{"", "x", secret, "tombolo1." + secret, strings.ToUpper(token.ID) + "z"} {
		if id, err := ParseID(given); !errdefs.IsInvalidArgument(err) || strings.Contains(err.Error(), secret) {
			t.Errorf("%q: %q, %v", given, id, err)
		}
	}
	for _, given := range []string{text, text[:len(text)-60], "x=" + text + "@node:8470"} {
		if shown := Redact("give " + given + " here"); strings.Contains(shown, secret[:8]) || !strings.Contains(shown, token.ID) || !strings.HasSuffix(shown, " here") {
			t.Errorf("%q is shown as %q", given, shown)
		}
	}
}
