// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package pollpb holds the generated code of PollService.
package pollpb
