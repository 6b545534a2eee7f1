// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package staticpods

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"

	// Version 2 implements YAML 1.1, which Kubernetes uses for manifests.
	"go.yaml.in/yaml/v2"
)

// yamlStream is the content of a YAML or JSON file.
type yamlStream struct {
	// documents holds each non-empty document as JSON, up to the first error.
	documents [][]byte
	// duplicates describes the keys that occur more than once in a mapping. The last value wins, as in the kubelet.
	duplicates []string
}

// readYAML converts the documents in data to JSON. The result is valid even if there is an error.
func readYAML(data []byte) (yamlStream, error) {
	stream, err := decodeYAML(data, true)
	if duplicates := stream.duplicates; len(duplicates) > 0 {
		stream, err = decodeYAML(data, false) // the strict decoder keeps the first value
		stream.duplicates = duplicates
	}
	return stream, err
}

func decodeYAML(data []byte, strict bool) (stream yamlStream, err error) {
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	decoder.SetStrict(strict)
	converter := converter{left: maxManifest}
	for {
		var value any
		var duplicates *yaml.TypeError
		switch err := decoder.Decode(&value); {
		case errors.Is(err, io.EOF):
			return stream, nil
		case strict && errors.As(err, &duplicates):
			stream.duplicates = append(stream.duplicates, duplicates.Errors...)
		case err != nil:
			return stream, err
		}
		if value == nil {
			continue
		}
		if value = converter.convert(value); converter.left < 0 {
			return stream, fmt.Errorf("with its aliases expanded, the manifest is %w", errTooLarge)
		}
		text, err := json.Marshal(value)
		if err != nil {
			return stream, err
		}
		stream.documents = append(stream.documents, text)
	}
}

// converter turns decoded YAML into values that encoding/json accepts.
type converter struct {
	// left is the number of string bytes that may still follow. A few aliases can repeat a long string until memory runs out.
	left int
}

func (c *converter) convert(value any) any {
	switch value := value.(type) {
	case string:
		c.left -= len(value)
	case []any:
		out := make([]any, len(value))
		for i, item := range value {
			out[i] = c.convert(item)
		}
		return out
	case map[any]any:
		out := make(map[string]any, len(value))
		for key, item := range value {
			name := keyString(key)
			c.left -= len(name)
			out[name] = c.convert(item)
		}
		return out
	}
	return value
}

// keyString formats a mapping key as sigs.k8s.io/yaml does.
func keyString(key any) string {
	switch key := key.(type) {
	case string:
		return key
	case float64:
		return strconv.FormatFloat(key, 'g', -1, 32)
	default:
		return fmt.Sprint(key)
	}
}
