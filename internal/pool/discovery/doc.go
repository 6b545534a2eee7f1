// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package discovery finds the address at which hosts reach a pool, from the pool's Service.
//
// The Service of an IPv6-only cluster has no IPv4 address, so a machine without IPv6 needs a load balancer or an ingress that has one.
package discovery
