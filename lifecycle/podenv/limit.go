// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podenv

import (
	"errors"

	"github.com/tombolo-dev/tombolo/lifecycle/internal/budget"
)

// Limit bounds a container's environment, command, arguments and mounts. Linux starts no process with more than 6 MiB of arguments and
// variables, or with more than 2 MiB under the default stack limit.
var Limit = budget.Limit{
	Bytes: 6 << 20,
	Err:   errors.New("the container's environment, command, arguments and mounts exceed 6 MiB: read large values from a volume"),
}

// maxCachedBytes is the size from which a resolver retains no further objects, because they would outlive their eviction from the cache
// behind Objects.
const maxCachedBytes = 512 << 10

// variableBytes is roughly the memory that a variable needs besides its name and value.
const variableBytes = 100
