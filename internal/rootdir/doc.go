// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package rootdir names the entries of a host's root directory that both their writer and "tombolo host reset" need, and that belong
// to no feature. The names are a stored format (docs/compatibility.md).
package rootdir
