// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package delta encodes a message as its differences from earlier messages. General-purpose compressors need about 1 MB of state per
// stream, and spend more bytes on a message that differs from its predecessor in a few numbers.
//
// A delta is empty if the message equals the previous one. Otherwise it is a series of steps, each with the uvarint length of a
// literal, the literal, the uvarint length of a copy from the history, and the copy's position as a varint. That position is relative
// to the end of the previous copy plus the length of the literal. For the first copy, the start of the previous message replaces that end.
// The encoding and the length of the history are part of the link protocol.
//
// A History is not safe for concurrent use.
package delta
