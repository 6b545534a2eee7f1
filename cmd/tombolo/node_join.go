// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/spf13/pflag"

	"github.com/tombolo-dev/tombolo/link"
)

const (
	defaultJoinValidity = 30 * 24 * time.Hour
	// minJoinValidity leaves the host enough time to renew its certificate.
	minJoinValidity = 3 * time.Minute
	maxJoinValidity = 365 * 24 * time.Hour
)

// joinOptions are the flags for hosts that get their certificate from the node with a join token.
type joinOptions struct {
	dir      string
	validity time.Duration
}

func (o *joinOptions) addFlags(fs *pflag.FlagSet) {
	fs.StringVar(&o.dir, "join-dir", "", "directory for the node's own CA, join tokens and records of issued certificates. Lets hosts join with a token (tombolo token create) and replaces --host-ca-file, --host-cert-file and --host-key-file. Must be persistent and private (reverse://)")
	fs.DurationVar(&o.validity, "join-validity", defaultJoinValidity, "validity of the certificates issued to joined hosts; a host renews its certificate when a third of this is left (reverse://)")
}

// check rejects invalid and conflicting flags.
func (o *joinOptions) check(files link.Files) (problems []error) {
	if !filepath.IsAbs(o.dir) {
		problems = append(problems, fmt.Errorf("--join-dir %q: must be an absolute path", o.dir))
	}
	if o.validity < minJoinValidity || o.validity > maxJoinValidity {
		problems = append(problems, fmt.Errorf("--join-validity %s: must be at least %s and at most %s", o.validity, minJoinValidity, maxJoinValidity))
	}
	if files.CAFile != "" || files.CertFile != "" || files.KeyFile != "" {
		problems = append(problems, errors.New("--join-dir provides the link's certificates: omit --host-ca-file, --host-cert-file and --host-key-file"))
	}
	return problems
}
