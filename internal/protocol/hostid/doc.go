// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package hostid distinguishes machines that have the same host certificate, as a VM and its clone do.
//
// A joined host describes its machine in an additional ALPN entry of a reverse link. That entry is never negotiated, but the TLS
// handshake protects it. It guards against accidents only: the holder of the key can claim anything.
package hostid
