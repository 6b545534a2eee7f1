// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import "github.com/spf13/pflag"

// pluginOptions are the flags for CSI drivers, device plugins and DRA drivers.
type pluginOptions struct {
	enabled bool
}

// addFlags registers the flags and appends suffix to each help text.
func (o *pluginOptions) addFlags(fs *pflag.FlagSet, suffix string) {
	fs.BoolVar(&o.enabled, "plugins", true, "run CSI drivers, device plugins and DRA drivers, and map host paths under /var/lib/kubelet to the root directory"+suffix)
}
