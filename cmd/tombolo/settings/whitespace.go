// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"fmt"
	"time"

	"github.com/spf13/pflag"

	"github.com/tombolo-dev/tombolo/internal/util/yamlspace"
)

// whitespaceError names the tab, Unicode space, invisible character or Markdown fence that causes a problem in a file, or returns nil. If
// flags is nil, only the problems that Parse reports count.
func whitespaceError(path string, data []byte, flags *pflag.FlagSet) error {
	cause := yamlspace.Diagnose(data, func(data []byte) int {
		f, err := parse(path, data)
		switch {
		case err != nil:
			return maxFileBytes // more than a file has entries
		case flags == nil:
			return 0
		default:
			return f.countInvalidEntries(flags)
		}
	})
	if cause == "" {
		return nil
	}
	return fmt.Errorf("%s, %s", path, cause)
}

// countInvalidEntries counts the unknown keys and the values of a wrong type. It sets no flag.
func (f *File) countInvalidEntries(flags *pflag.FlagSet) int {
	known, _ := f.match(flags)
	invalid := len(f.entries) - len(known)
	for name, e := range known {
		flag := flags.Lookup(name)
		value, err := flagText(flag, e.value)
		if err == nil && flag.Value.Type() == formDuration {
			_, err = time.ParseDuration(value)
		}
		if err != nil {
			invalid++
		}
	}
	return invalid
}
