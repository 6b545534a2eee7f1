// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package logread reads a CRI container log for kubectl logs and follows it across rotations.
//
// The upstream reader in k8s.io/cri-client starts watching for a new file only when it first reaches the end of the old one. If it
// lags, as over a slow link, it stalls after a rotation or reads a file twice. It also uses one of the host's limited inotify
// instances per log. This package polls the file instead. A reader that lags by several rotations also reads the files in
// between, unless they have been pruned.
//
// It must not depend on log locations, authorization or a runtime client.
//
// # Concurrency
//
// Read blocks and starts no goroutines. Concurrent reads of one log are safe.
package logread
