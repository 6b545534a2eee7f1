// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"fmt"

	"github.com/tombolo-dev/tombolo/internal/util/safetext"
)

// maxProblems is the number of unknown or malformed keys that are reported for one file.
const maxProblems = 20

// problems collects the first problems of a file and counts the others.
type problems struct {
	path  string
	first []error
	more  int
}

// add records a problem. It calls describe only if the problem will be reported.
func (p *problems) add(line int, describe func() string) {
	if len(p.first) == maxProblems {
		p.more++
		return
	}
	p.first = append(p.first, fmt.Errorf("%s, line %d: %s", p.path, line, describe()))
}

func (p *problems) list() []error {
	if p.more == 0 {
		return p.first
	}
	return append(p.first, fmt.Errorf("%s: %d more problems are not shown", p.path, p.more))
}

// display returns a key from a file in a form that is safe to print.
func display(key string) string { return safetext.Short(safetext.Escape(key)) }
