// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"errors"
	"os"
)

// tryLock fails, because no node or host runs on Windows. kubectl-tombolo uses only this package's tokens.
func tryLock(*os.File) (acquired bool, _ error) { return false, errors.ErrUnsupported }
