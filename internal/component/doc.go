// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package component is the contract between the node and the node sides of its features. A feature's node package returns a
// Component, and provider lists the components in components.go.
//
// The package must not import provider or the side of a feature. Components may change the Env only while they are created, which
// happens on one goroutine before anything runs.
package component
