// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package rejection

import (
	"errors"
	"fmt"
)

var (
	// ErrRevoked makes the host of a pool remove its pods, and any host erase its offline checkpoint. The greeting has a code for it.
	ErrRevoked = errors.New("the certificate was revoked")
	// ErrReplaced is an ErrRevoked. Hosts recognize it by its text.
	ErrReplaced = fmt.Errorf("%w, because another machine has replaced this one", ErrRevoked)
	// ErrExpired makes the host renew its certificate at once. Hosts of every release match the end of the greeting, which
	// leaves no room for a code, so the text must not change.
	ErrExpired = errors.New("the host's certificate has expired and must be renewed")
)
