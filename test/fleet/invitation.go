// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package fleet

import "regexp"

var (
	// PrintedToken matches the argument of tombolo host join in the output of tombolo token create, including any shell quotes.
	PrintedToken = regexp.MustCompile(`\S+@\S+`)
	// invitationInUserData captures the argument of tombolo host join in the join line of a machine's user data.
	invitationInUserData = regexp.MustCompile(`echo '?([^ ']+@[^ ']+)'? \|`)
	// cloudInitArchive matches both ways to declare an archive, because the last release's user data has no MIME header.
	cloudInitArchive = regexp.MustCompile(`^(Content-Type: text/|#)cloud-config-archive\n`)
)
