// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package codec is the gRPC codec of both ends of a link. It has the wire format of gRPC's protobuf codec, but lets the messages that carry
// bulk data reuse their memory.
package codec
