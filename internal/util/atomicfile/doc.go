// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package atomicfile replaces files atomically and durably: after a crash, a file has either its old or its new content.
//
// The caller names the temporary file, because each stored format defines which names its readers skip or clean up, and older
// releases read the same directories. Concurrent writers must use different temporary names.
package atomicfile
