// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"path"
	"strings"
	"unicode/utf8"

	"github.com/spf13/pflag"

	resolvconfengine "github.com/tombolo-dev/tombolo/internal/feature/resolvconf/engine"
)

// resolvConfOptions holds --resolv-conf.
type resolvConfOptions struct{ path string }

func (o *resolvConfOptions) addFlags(fs *pflag.FlagSet) {
	fs.StringVar(&o.path, "resolv-conf", resolvconfengine.DefaultPath,
		`resolver configuration file on the host that is the basis for the pods' DNS configuration; "" to inherit nothing. With the default, the upstream servers replace a systemd-resolved stub`)
}

func (o *resolvConfOptions) check() []error {
	return errorIf(o.path != "" && (!path.IsAbs(o.path) || !utf8.ValidString(o.path) || strings.ContainsRune(o.path, 0)),
		`--resolv-conf %q: must be an absolute path on the host, or "" to inherit nothing`, o.path)
}
