// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"
)

// commentWidth is the column at which comments in a generated config file wrap.
const commentWidth = 110

// DiffersIfSet is a flag annotation. Setting such a flag to its default changes the behavior, so Defaults writes its key as a comment.
const DiffersIfSet = "tombolo.dev/differs-if-set"

// Defaults returns a config file of the given kind with the help text and default of every flag that is not hidden.
func Defaults(kind string, flags *pflag.FlagSet) (string, error) {
	var out bytes.Buffer
	fmt.Fprintf(&out, "apiVersion: %s\nkind: %s\n", APIVersion, kind)
	var failed error
	flags.VisitAll(func(f *pflag.Flag) {
		key := Key(f.Name)
		if key == "" || f.Hidden {
			return
		}
		value, err := Default(f)
		if err != nil {
			failed = err
			return
		}
		line, _ := yaml.Marshal(map[string]any{key: value}) // the types of Default always encode
		if _, differs := f.Annotations[DiffersIfSet]; differs {
			line = append([]byte("# "), line...)
		}
		fmt.Fprintf(&out, "\n%s%s", comment(f.Usage), line)
	})
	return out.String(), failed
}

// Default returns the default value of an unset flag, typed as in a config file.
func Default(f *pflag.Flag) (any, error) {
	if list, ok := f.Value.(pflag.SliceValue); ok {
		return append([]string{}, list.GetSlice()...), nil
	}
	switch f.Value.Type() {
	case formMap:
		return map[string]string{}, nil
	case formString, formDuration:
		return f.DefValue, nil
	case formBool:
		return f.DefValue == "true", nil
	case formInt, formInt64:
		var n int64
		_, err := fmt.Sscan(f.DefValue, &n)
		return n, err
	default:
		return nil, fmt.Errorf("--%s has type %q, which is not supported in a config file", f.Name, f.Value.Type())
	}
}

// comment wraps text into YAML comment lines.
func comment(text string) string {
	var out strings.Builder
	width := 0
	for word := range strings.FieldsSeq(text) {
		if width > 0 && width+1+len(word) > commentWidth {
			out.WriteString("\n")
			width = 0
		}
		if width == 0 {
			out.WriteString("#")
			width = 1
		}
		out.WriteString(" " + word)
		width += 1 + len(word)
	}
	out.WriteString("\n")
	return out.String()
}
