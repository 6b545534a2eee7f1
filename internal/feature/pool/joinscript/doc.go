// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package joinscript renders what turns a bare machine into a host of a pool: the join line, cloud-init user data that runs the line,
// and the script that the line downloads from the pool. The script downloads and verifies the binary, and runs "tombolo host install".
//
// The line holds no version, no checksum and no certificate, so it is valid for as long as its token. The script requests the binary by its
// hash. On the link port, curl pins a key that is derived from the pool's CA. Behind a wss:// endpoint, curl verifies the route's
// certificate with the machine's trust store.
//
// The package has no effects, and builds for every operating system.
package joinscript
