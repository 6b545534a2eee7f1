// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

// hostFlagGroups are the sections in the help of "tombolo host".
var hostFlagGroups = []flagGroup{
	{"General", []string{"containerd", "config", "help"}},
	{"Link", []string{"listen", "connect", "proxy", "tls-cert-file", "tls-private-key-file", "client-ca-file"}},
	{"Security", []string{"node-name", "policy", blockMetadataFlag, "metadata-addresses"}},
	{"Network", []string{"site-cidr"}},
	{"Image", []string{
		"registry-config-dir", "image-credential-provider-config", "image-credential-provider-bin-dir", "image-gc-high-threshold",
		"image-gc-low-threshold",
	}},
	{"Storage and plugin", []string{"root", scratchDirFlag, "pod-logs-dir", "container-log-max-size", "container-log-max-files", "plugins"}},
	{"Offline operation", []string{"offline-max", "offline-key-file"}},
	{"Upgrade", []string{allowUpgradesFlag, "upgrade-timeout"}},
	{"Logging and metrics", []string{"log-level", "log-format", "v", "metrics-address"}},
	{"SSH link", []string{"stdio", "inspect"}},
}
