// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (

	"github.com/spf13/pflag"
)

// credentialOptions are the flags for image credential providers. The names match the kubelet's.
type credentialOptions struct {
	config, binDir string
}

// addFlags registers the flags and appends suffix to each help text.
func (o *credentialOptions) addFlags(fs *pflag.FlagSet, suffix string) {
	fs.StringVar(&o.config, "image-credential-provider-config", "", "CredentialProviderConfig file on the host, or a directory of .yaml, .yml and .json files, that selects the plugins that supply registry credentials"+suffix)
	fs.StringVar(&o.binDir, "image-credential-provider-bin-dir", "", "directory on the host that contains the credential provider plugins"+suffix)
}

func (o *credentialOptions) check() []error {
	return errorIf((o.config == "") != (o.binDir == ""),
		"--image-credential-provider-config and --image-credential-provider-bin-dir must be used together: set both or neither")
}
