// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"os"

	"github.com/tombolo-dev/tombolo/link"
	"github.com/tombolo-dev/tombolo/provider/kubeletapi"
)

// tls returns the TLS files of the kubelet API.
func (o *nodeOptions) tls() kubeletapi.TLSOptions {
	return kubeletapi.TLSOptions{CertFile: o.certFile, KeyFile: o.keyFile, ClientCAFile: o.clientCAFile}
}

// checkFiles rejects unusable files at startup. Otherwise some of them would be read only once the API server is reachable.
func (o *nodeOptions) checkFiles() error {
	problems := []error{o.tls().Check()}
	if o.seccompDir != "" {
		if info, err := os.Stat(o.seccompDir); err != nil || !info.IsDir() {
			problems = append(problems, fmt.Errorf("--seccomp-profile-dir %q: must be an existing directory", o.seccompDir))
		}
	}
	return errors.Join(problems...)
}

// checkLinkCertificates loads the link's certificates to report their errors. Call it only when startup has already failed: the
// link loads the files itself, and a file may be a pipe that can be read only once.
func (o *nodeOptions) checkLinkCertificates() error {
	if o.hostFiles.CertFile == "" {
		return nil
	}
	_, err := link.LoadCertificates(o.hostFiles, nil)
	return err
}
