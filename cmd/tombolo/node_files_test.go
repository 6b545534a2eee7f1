// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestNodeNamesAllFilesThatItCannotUseBeforeItBegins(t *testing.T) {
	m := newMachine(t)
	code, _, errs := execute("node", "--name=edge-1", "--kubeconfig="+filepath.Join(m.dir, "no.kubeconfig"),
		"--client-ca-file="+filepath.Join(m.pki, "host-edge-1.crt"), "--seccomp-profile-dir="+filepath.Join(m.dir, "none"),
		"--tls-cert-file="+filepath.Join(m.pki, "host-edge-1.crt"), "--tls-private-key-file="+filepath.Join(m.pki, "node-node-1.key"),
		"--host=tls://192.0.2.1:8470", "--host-ca-file="+m.dir, "--host-cert-file="+filepath.Join(m.pki, "node-node-1.crt"), "--host-key-file="+filepath.Join(m.dir, "no.key"))
	if code != exitFailure {
		t.Errorf("exit %d", code)
	}
	for _, want := range []string{
		"no.kubeconfig", "--client-ca-file " + filepath.Join(m.pki, "host-edge-1.crt") + ": the file contains the certificate ", "--seccomp-profile-dir",
		"--tls-private-key-file " + filepath.Join(m.pki, "node-node-1.key") + ": tls: private key does not match", "reading --host-ca-file: ", "reading --host-key-file: ",
	} {
		if !strings.Contains(errs, want) {
			t.Errorf("%q is not in:\n%s", want, errs)
		}
	}
}
