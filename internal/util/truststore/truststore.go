// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package truststore

import (
	"crypto/sha256"
	"crypto/x509"
	"os"
	"path/filepath"
	"runtime"
	"sync"
)

// The locations that crypto/x509 reads on Linux: the first bundle that exists, and all files in the directories.
var (
	bundles = []string{
		"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem", "/etc/pki/tls/cacert.pem",
		"/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/cert.pem",
	}
	directories = []string{"/etc/ssl/certs", "/etc/pki/tls/certs"}
)

// parsed caches the last result, because parsing takes much longer than reading.
var parsed struct {
	sync.Mutex
	digest [sha256.Size]byte
	roots  *x509.CertPool
}

// Roots returns the value for tls.Config.RootCAs. SSL_CERT_FILE and SSL_CERT_DIR replace the default locations. The result is nil, which
// selects the defaults of crypto/x509, if the machine has no roots or does not run Linux.
func Roots() *x509.CertPool {
	if runtime.GOOS != "linux" {
		return nil
	}
	parsed.Lock()
	defer parsed.Unlock()
	data := read()
	if digest := sha256.Sum256(data); digest != parsed.digest {
		parsed.digest, parsed.roots = digest, x509.NewCertPool()
		if !parsed.roots.AppendCertsFromPEM(data) {
			parsed.roots = nil
		}
	}
	return parsed.roots
}

// read concatenates the readable files of the store.
func read() (all []byte) {
	add := func(path string) bool {
		data, err := os.ReadFile(path) //nolint:gosec // the owner of the machine chooses the trust store
		all = append(append(all, data...), '\n')
		return err == nil
	}
	files, dirs := bundles, directories
	if file := os.Getenv("SSL_CERT_FILE"); file != "" {
		files = []string{file}
	}
	if list := os.Getenv("SSL_CERT_DIR"); list != "" {
		dirs = filepath.SplitList(list)
	}
	for _, file := range files {
		if add(file) {
			break
		}
	}
	for _, dir := range dirs {
		entries, _ := os.ReadDir(dir) // no machine has all directories
		for _, entry := range entries {
			add(filepath.Join(dir, entry.Name()))
		}
	}
	return all
}
