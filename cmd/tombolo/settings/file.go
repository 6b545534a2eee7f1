// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"go.yaml.in/yaml/v3"

	"github.com/tombolo-dev/tombolo/internal/util/safetext"
)

// APIVersion is the apiVersion of every config file.
const APIVersion = "tombolo.dev/v1alpha1"

// maxFileBytes is the maximum size of a config file.
const maxFileBytes = 1 << 20

// File is a parsed config file. Unknown keys and wrong types are detected later, by Apply.
type File struct {
	path    string
	kind    string
	entries []entry
	data    []byte
}

// entry is one top-level key of a config file.
type entry struct {
	key   string
	line  int
	value *yaml.Node
}

// Kind returns the file's kind field.
func (f *File) Kind() string { return f.kind }

// Read reads and parses a config file. The error lists each problem on its own line.
func Read(path string) (*File, error) {
	data, err := ReadBytes(path)
	if err != nil {
		return nil, err
	}
	return Parse(path, data)
}

// ReadBytes returns the content of a file that is within the size limit of a config file.
func ReadBytes(path string) ([]byte, error) {
	data, err := readBounded(path)
	if failed := (*fs.PathError)(nil); errors.As(err, &failed) {
		failed.Path = safetext.Escape(failed.Path)
	}
	if err != nil {
		return nil, err
	}
	if len(data) > maxFileBytes {
		return nil, fmt.Errorf("%s is larger than %d bytes (1 MiB), the limit for a config file", safetext.Escape(path), maxFileBytes)
	}
	return data, nil
}

// readBounded reads at most one byte more than maxFileBytes.
func readBounded(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(io.LimitReader(file, maxFileBytes+1))
}

// Parse parses data as a config file. path is used only in messages.
func Parse(path string, data []byte) (*File, error) {
	path = safetext.Escape(path)
	f, err := parse(path, data)
	if err != nil {
		return nil, errors.Join(whitespaceError(path, data, nil), err)
	}
	return f, nil
}

func parse(path string, data []byte) (*File, error) {
	root, err := document(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %s", path, display(err.Error()))
	}
	f := &File{path: path, data: data}
	found := problems{path: path}
	wrong := func(line int, format string, args ...any) {
		found.add(line, func() string { return fmt.Sprintf(format, args...) })
	}
	seen, version := map[string]int{}, ""
	for i := 0; i+1 < len(root.Content); i += 2 {
		key, value := root.Content[i], resolve(root.Content[i+1])
		first, twice := seen[key.Value]
		seen[key.Value] = key.Line
		switch {
		case key.Kind != yaml.ScalarNode || key.Tag == "!!merge":
			wrong(key.Line, "expected a key and its value")
		case twice:
			wrong(key.Line, "duplicate key %s, already set in line %d: remove one of them", display(key.Value), first)
		case key.Value == "apiVersion":
			version = value.Value
		case key.Value == "kind":
			f.kind = value.Value
		default:
			f.entries = append(f.entries, entry{key: key.Value, line: key.Line, value: value})
		}
	}
	if version != APIVersion {
		wrong(max(1, seen["apiVersion"]), "unknown apiVersion %q: must be %s", version, APIVersion)
	}
	if err := errors.Join(found.list()...); err != nil {
		return nil, err
	}
	return f, nil
}

// document returns the top-level mapping of data, which must hold at most one YAML document.
func document(data []byte) (*yaml.Node, error) {
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	var first, second yaml.Node
	switch err := decoder.Decode(&first); {
	case errors.Is(err, io.EOF):
		return &yaml.Node{Kind: yaml.MappingNode}, nil
	case err != nil:
		return nil, err
	}
	if err := decoder.Decode(&second); !errors.Is(err, io.EOF) {
		return nil, errors.New("the file contains more than one YAML document: merge them")
	}
	root := resolve(first.Content[0])
	if root.Kind == yaml.ScalarNode && root.Tag == "!!null" {
		return &yaml.Node{Kind: yaml.MappingNode}, nil
	}
	if root.Kind != yaml.MappingNode {
		return nil, fmt.Errorf("line %d: expected a mapping of key: value pairs", root.Line)
	}
	return root, nil
}

// resolve dereferences a YAML alias.
func resolve(node *yaml.Node) *yaml.Node {
	if node.Kind == yaml.AliasNode {
		return node.Alias
	}
	return node
}
