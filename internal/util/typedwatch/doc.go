// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package typedwatch connects client-go's reflectors and informers to a typed client and to typed event handlers.
package typedwatch
