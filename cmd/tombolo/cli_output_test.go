// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestInsecureKeyPermissionsWarning(t *testing.T) {
	m := newMachine(t)
	_, _, dir := joinable(t)
	expose := func(path string) string {
		t.Helper()
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.Chmod(path, info.Mode().Perm()|0o004); err != nil {
			t.Fatal(err)
		}
		return "chmod o-rwx " + path
	}
	if _, _, errs := execute("pki", "node", "--dir", m.pki, "--name", "node-2"); errs != "" {
		t.Errorf("without a reason: %s", errs)
	}
	authority := expose(filepath.Join(m.pki, "ca.key"))
	if code, _, errs := execute("pki", "node", "--dir", m.pki, "--name", "node-3"); code != exitSuccess || strings.Count(errs, "\n") != 1 || !strings.Contains(errs, "Warning: ") || !strings.Contains(errs, authority) {
		t.Errorf("making a certificate: exit %d, %s", code, errs)
	}
	log, _ := m.start(t)
	log.await(t, "Serving nodes")
	if strings.Contains(log.String(), "insecure permissions") {
		t.Errorf("without a reason:\n%s", log)
	}
	own := expose(filepath.Join(m.pki, "host-edge-1.key"))
	m.dir = t.TempDir()
	log, _ = m.start(t)
	log.await(t, `level=WARN msg="Private key has insecure permissions".* remedy="`+own)
	if _, _, errs := execute("token", "list", "--join-dir", dir); errs != "" {
		t.Errorf("without a reason: %s", errs)
	}
	for _, path := range []string{dir, filepath.Join(dir, "ca.key")} {
		if _, _, errs := execute("token", "list", "--join-dir", dir); strings.Contains(errs, "chmod o-rwx "+path+"\n") {
			t.Errorf("before: %s", errs)
		}
		remedy := expose(path)
		if _, _, errs := execute("token", "list", "--join-dir", dir); !strings.Contains(errs, remedy+"\n") {
			t.Errorf("of tokens: %s", errs)
		}
	}
}
