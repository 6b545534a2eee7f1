// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package upgrade has the names under which a node publishes its host's version and the state of the host's upgrade. It imports
// nothing, so the kubectl plugin can use it.
package upgrade
