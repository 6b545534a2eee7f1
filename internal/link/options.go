// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package link

import "github.com/tombolo-dev/tombolo/link"

// Embedders use these names too, so a public package defines them.
type (
	// Files holds the paths of the PEM files for one side of an mTLS link.
	Files = link.Files
	// FileNames holds the names that errors use for Files.
	FileNames = link.FileNames
	// Acceptor provides the connections of a host that dials its node.
	Acceptor = link.Acceptor
	// Target identifies the host that a link connects to.
	Target = link.Target
)

// The schemes of a Target.
const (
	SchemeUnix    = link.SchemeUnix
	SchemeTLS     = link.SchemeTLS
	SchemeSSH     = link.SchemeSSH
	SchemeReverse = link.SchemeReverse
)

// ParseTarget parses a host's URL.
func ParseTarget(text string) (Target, error) { return link.ParseTarget(text) }
