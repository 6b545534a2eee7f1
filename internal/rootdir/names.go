// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package rootdir

// The entries of the root directory.
const (
	// LockFile exists in every root directory that a host process has used. That process holds an flock on it, and writes its PID.
	LockFile = "lock"
	// OwnerFile records which node owns the host. It is replaced by way of a file with OwnerTempSuffix.
	OwnerFile       = "leader"
	OwnerTempSuffix = ".new"
	// NetworkLists holds the addresses and Service names that the offline checkpoint leaves out.
	NetworkLists = "network-lists.json"
	// ImagesDir holds one file with ImageRecordSuffix for each image record.
	ImagesDir         = "images"
	ImageRecordSuffix = ".json"
	// TempPrefix starts the name of a record file that is still being written.
	TempPrefix = ".new-"
	// LinkDir holds the identity that the host receives when it joins.
	LinkDir = "link"
)

// The files in LinkDir.
const (
	LinkLockFile       = "lock"
	LinkPairFile       = "host.pem"
	LinkRequestKeyFile = "asked.key"
)
