// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package hooks runs container lifecycle hooks. It records each hook on disk first, so a restart does not run the hook again.
package hooks
