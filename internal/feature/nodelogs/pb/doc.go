// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package pb is the generated protocol of NodeLogsService, which backs the kubelet API's /logs/.
package pb
