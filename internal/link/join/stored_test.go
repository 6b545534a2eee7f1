// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"strings"
	"testing"

	clocktesting "k8s.io/utils/clock/testing"

	"github.com/tombolo-dev/tombolo/internal/link/pki"
	"github.com/tombolo-dev/tombolo/test/stored"
)

func TestStoredJoinDirectoryAcceptsItsHostAndItsToken(t *testing.T) {
	stored.Each(t, "join", "0.1", func(f *stored.Fixture) {
		files := Files{Dir: f.Unpack("root/link")}
		leaf, err := files.Leaf()
		f.Must(err)
		issuer, err := files.Issuer()
		f.Must(err)
		f.Must(leaf.CheckSignatureFrom(issuer))

		store, err := OpenStore(f.Unpack("join"), clocktesting.NewFakeClock(pki.IssuedAt(leaf)))
		f.Must(err)
		content, err := store.Read()
		f.Must(err)
		f.Whole(f.Read("join/ledger.json"), content)
		lineage, err := store.Check(leaf)
		f.Must(err)
		f.Equal("the host's token", lineage, strings.TrimSpace(string(f.Read("root/link/token"))))

		token, _, err := ParseInvitation(string(f.Read("token")))
		f.Must(err)
		f.Equal("the unused token's hash", token.SecretHash(), content.Tokens[1].Hash)
		f.Equal("whether the token pins the CA", files.IssuedBy(token) != nil, true)
	})
}
