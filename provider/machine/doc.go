// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package machine exports the monitor that polls the host's facts and the container runtime's status, and tracks their outages.
package machine
