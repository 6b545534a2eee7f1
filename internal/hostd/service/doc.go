// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package service installs and starts the systemd units of a joined host. It implements "tombolo host join --install-service".
//
// The units come from deploy/systemd. Their settings are in files of this package's own, so /etc/tombolo/environment stays the owner's.
package service
