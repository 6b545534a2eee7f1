// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

// MaxImageRecordsFiles is the total size limit of the image record files in bytes.
//
// Deprecated: Use MaxImageRecordsBytes.
const MaxImageRecordsFiles = MaxImageRecordsBytes
