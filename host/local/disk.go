// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package local

// Disk configures container log rotation and image garbage collection. A zero field selects the kubelet's default.
type Disk struct {
	// LogMaxSize is the size in bytes at which a log file is rotated. LogMaxFiles is the maximum number of files per container.
	LogMaxSize  int64
	LogMaxFiles int
	// ImageHigh is the disk usage in percent at which unused images are removed, and ImageLow the usage at which removal stops.
	// An ImageHigh of 100 disables image garbage collection. A negative ImageLow means 0 percent.
	ImageHigh, ImageLow int
}
