// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package calllimit lets a gRPC service declare how long its calls may last on a link, so that host/remote imports no feature.
//
// Without a declaration, a unary call times out after cri.DefaultTimeout and a stream has no deadline. Both fail when the link
// becomes silent.
package calllimit
