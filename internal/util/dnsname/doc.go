// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package dnsname validates and compares the hostnames that users write.
package dnsname
