// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/tombolo-dev/tombolo/internal/util/safetext"
	"github.com/tombolo-dev/tombolo/internal/util/suggest"
)

const (
	// maxProblems is the number of problems that an error lists.
	maxProblems = 20
	// maxQuoted is the number of bytes of a key or value that an error repeats.
	maxQuoted = 200
	// maxExpandedBytes and maxDepth bound a document with its YAML aliases expanded.
	maxExpandedBytes = 4 * maxFileBytes
	maxDepth         = 32
)

// report collects the problems of a policy file.
type report struct {
	problems []string
	omitted  int
}

func (r *report) full() bool { return len(r.problems) == maxProblems }

func (r *report) add(format string, args ...any) {
	if r.full() {
		r.omitted++
		return
	}
	r.problems = append(r.problems, safetext.Escape(fmt.Sprintf(format, args...)))
}

// hint suggests the candidate that name most likely means. It skips the search once the result would not be shown.
func (r *report) hint(name string, candidates []string) string {
	if r.full() {
		return ""
	}
	if near := suggest.Nearest(name, candidates); near != "" {
		return " (did you mean " + near + "?)"
	}
	return ""
}

func (r *report) String() string {
	text := strings.Join(r.problems, "\n")
	if r.omitted > 0 {
		text += fmt.Sprintf("\nand %d more problems", r.omitted)
	}
	return text
}

// quote quotes text from the file, truncated to maxQuoted bytes.
func quote(text string) string {
	if len(text) > maxQuoted {
		text = strings.ToValidUTF8(text[:maxQuoted], "") + "…"
	}
	return strconv.Quote(text)
}

// decode fills f from the only YAML document in data, and reports whether the document could be read at all. The YAML library's
// strict mode does not fit: its time is quadratic in the number of keys, and it rejects a key in another case.
func (r *report) decode(data []byte, f *file) bool {
	documents := yaml.NewDecoder(bytes.NewReader(data))
	for first := true; ; first = false {
		var document yaml.Node
		switch err := documents.Decode(&document); {
		case errors.Is(err, io.EOF):
			return true
		case err != nil:
			r.add("%.*s", maxQuoted, err.Error())
			return !first
		}
		root := document.Content[0]
		switch {
		case isNull(root): // a trailing "---"
		case !first:
			r.add("line %d: a second YAML document is not allowed; merge it into the first or remove it", document.Line)
			return true
		case spend(root, maxExpandedBytes, 0) < 0:
			r.add("the document is nested too deeply or its aliases expand to more than %d MiB; remove the aliases", maxExpandedBytes>>20)
			return false
		default:
			r.value(root, "", reflect.ValueOf(f).Elem())
		}
	}
}

// spend subtracts the size of node, with its aliases expanded, from budget. It stops as soon as the result is negative.
func spend(node *yaml.Node, budget, depth int) int {
	if depth > maxDepth {
		return -1
	}
	node = unalias(node)
	budget -= 1 + len(node.Value)
	for _, child := range node.Content {
		if budget < 0 {
			break
		}
		budget = spend(child, budget, depth+1)
	}
	return budget
}

func unalias(node *yaml.Node) *yaml.Node {
	if node.Kind == yaml.AliasNode {
		return node.Alias
	}
	return node
}

func isNull(node *yaml.Node) bool { return node.ShortTag() == "!!null" }

// value decodes node into out, which is a struct, slice, bool or string. path names the node in errors.
func (r *report) value(node *yaml.Node, path string, out reflect.Value) {
	if node = unalias(node); isNull(node) {
		return
	}
	switch out.Kind() {
	case reflect.Struct:
		r.fields(node, path, out, map[int]*yaml.Node{})
	case reflect.Slice:
		if node.Kind != yaml.SequenceNode {
			r.add("line %d: %s: must be a list", node.Line, path)
			return
		}
		out.Set(reflect.MakeSlice(out.Type(), len(node.Content), len(node.Content)))
		for i, item := range node.Content {
			r.value(item, fmt.Sprintf("%s[%d]", path, i), out.Index(i))
		}
	case reflect.Bool:
		quoted := node.Style != 0 && node.ShortTag() != "!!bool" // the library would accept "yes" in quotes
		if node.Kind != yaml.ScalarNode || quoted || node.Decode(out.Addr().Interface()) != nil {
			r.add("line %d: %s: must be true or false, without quotes", node.Line, path)
		}
	default:
		if node.Kind != yaml.ScalarNode || node.Decode(out.Addr().Interface()) != nil {
			r.add("line %d: %s: must be a single value", node.Line, path)
		}
	}
}

// fields decodes a mapping into the struct out. Keys match in any case, as in the first release. seen maps the index of each
// field that is already set to its key.
func (r *report) fields(node *yaml.Node, path string, out reflect.Value, seen map[int]*yaml.Node) {
	var names []string
	for field := range out.Type().Fields() {
		names = append(names, field.Tag.Get("json"))
	}
	where, prefix, valid := "the document", "", strings.Join(names, ", ")
	if path != "" {
		where, prefix = path, path+"."
	}
	if node.Kind != yaml.MappingNode {
		r.add("line %d: %s: must be a mapping with the keys %s", node.Line, where, valid)
		return
	}
	for pair := range slices.Chunk(node.Content, 2) {
		key, value := unalias(pair[0]), unalias(pair[1])
		i := slices.IndexFunc(names, func(name string) bool { return strings.EqualFold(name, key.Value) })
		switch {
		case key.ShortTag() == "!!merge" && value.Kind == yaml.SequenceNode:
			for _, merged := range value.Content {
				r.fields(unalias(merged), path, out, seen)
			}
		case key.ShortTag() == "!!merge":
			r.fields(value, path, out, seen)
		case i < 0:
			r.add("line %d: %s: unknown key %s%s; valid keys are %s", key.Line, where, quote(key.Value), r.hint(key.Value, names), valid)
		case seen[i] == nil:
			seen[i] = key
			r.value(value, prefix+names[i], out.Field(i))
		case seen[i].Value == key.Value:
			r.add("line %d: %s: duplicate key %q, first set in line %d; keep one", key.Line, where, key.Value, seen[i].Line)
		default:
			r.add("line %d: %s: keys %q and %q differ only by case; keep one", key.Line, where, seen[i].Value, key.Value)
		}
	}
}
