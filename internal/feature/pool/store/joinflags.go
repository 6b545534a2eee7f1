// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
)

// annotationJoinFlags, on the pool's Secret, holds the flags that the chart adds to each join line. Spaces separate the flags, and each
// has the form --NAME or --NAME=VALUE.
const annotationJoinFlags = "tombolo.dev/pool-join-flags"

// DefaultJoinFlags returns the pool's flags for "tombolo host install", except those that the user's own flags set.
func DefaultJoinFlags(secret *v1.Secret, own []string) []string {
	name := func(flag string) string {
		before, _, _ := strings.Cut(flag, "=")
		return before
	}
	return slices.DeleteFunc(strings.Fields(secret.Annotations[annotationJoinFlags]), func(flag string) bool {
		return slices.ContainsFunc(own, func(other string) bool { return name(other) == name(flag) })
	})
}
