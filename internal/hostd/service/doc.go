// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package service installs, starts and removes the systemd units of a joined host, for "tombolo host join --install-service" and
// package install.
//
// The units come from deploy/systemd. Their settings are in files of this package's own, so /etc/tombolo/environment stays the owner's.
package service
