// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package testplugin has a CSI driver, a DRA driver and a device plugin that run in the test's process, and whose calls a test can hold.
package testplugin
