// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package truststore reads the machine's root CAs for each connection. crypto/x509 reads them only once per process
// (https://go.dev/issue/41888), so a root that the owner adds or removes would need a restart.
//
// The package is safe for concurrent use and starts no goroutines.
package truststore
