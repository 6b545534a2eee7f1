// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package version holds the version that this tree is released as, and the oldest release of a host that its nodes support.
//
// The file VERSION is the only source. After changing it, raise OldestHost, and update the chart, the Dockerfile, the docs and the
// generated files:
//
//	go test ./internal/version -update
//	go test ./test/chart -update
//
// # Version skew
//
// Skew spans one release. Code may have a branch for a peer of the last release, and its comment names that release, so that the next
// one finds and deletes it. Readers of stored data stay for every release (test/compat).
//
// A host before OldestHost is outdated. The node's connection rejects all calls to it that its upgrade does not need
// (internal/host/remote), so no other code needs a branch for it. The upgrade of an outdated host depends on these parts of the protocol,
// which must not change:
//
//   - mTLS, the greeting, and the renewal of an expired certificate.
//   - Hello with protocol 1, fencing, and Facts.
//   - UpgradeService, and the texts of its failures.
//   - Resume and Confirm of OfflineService.
//   - The flags in installed units.
package version
