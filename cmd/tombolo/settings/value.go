// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"encoding/csv"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"
)

// Flag types, as returned by pflag's Value.Type.
const (
	formBool     = "bool"
	formDuration = "duration"
	formInt      = "int"
	formInt64    = "int64"
	formList     = "stringSlice"
	formMap      = "stringToString"
	formString   = "string"
)

// remedies describe the valid values of each flag type.
var remedies = map[string]string{
	formBool:     "must be true or false",
	formInt:      "must be an integer",
	formInt64:    "must be an integer",
	formDuration: "must be a duration, e.g. 90s or 24h",
	formList:     "must be comma-separated strings",
	formMap:      "must be comma-separated key=value pairs",
}

// OwnRemedy is a flag annotation that describes the valid values of a flag, if they differ from those of its type.
const OwnRemedy = "tombolo.dev/remedy"

// Remedy returns the error text for a value that the flag rejected. It does not echo lists and maps, which may hold secrets.
func Remedy(f *pflag.Flag, value string) string {
	remedy, ok := remedies[f.Value.Type()]
	if own := f.Annotations[OwnRemedy]; len(own) > 0 {
		remedy = own[0]
	}
	switch {
	case !ok:
		return fmt.Sprintf("%q is not a valid %s", value, f.Value.Type())
	case f.Value.Type() == formList || f.Value.Type() == formMap:
		return remedy
	default:
		return fmt.Sprintf("%q: %s", value, remedy)
	}
}

// PairSeparator is a flag annotation. In a config file, a list flag that has it also takes a map, whose keys and values it joins.
const PairSeparator = "tombolo.dev/pair-separator"

// TakesString is a flag annotation. In a config file, a list flag that has it also takes one comma-separated string.
const TakesString = "tombolo.dev/takes-string"

func flagText(f *pflag.Flag, node *yaml.Node) (string, error) {
	if _, ok := f.Annotations[TakesString]; ok && node.Kind == yaml.ScalarNode {
		return text(formString, node)
	}
	if separator := f.Annotations[PairSeparator]; len(separator) > 0 && node.Kind == yaml.MappingNode {
		pairs, err := mapping(node)
		return strings.ReplaceAll(pairs, "=", separator[0]), err
	}
	return text(f.Value.Type(), node)
}

// text converts a YAML value to the command-line syntax for a flag of the given type. Errors describe the expected YAML and never
// echo the value, which may be a secret.
func text(form string, node *yaml.Node) (string, error) {
	if err := checkExpansion(node); err != nil {
		return "", err
	}
	switch form {
	case formBool:
		return scalar(node, "!!bool", remedies[form])
	case formInt, formInt64:
		return scalar(node, "!!int", remedies[form]+", without quotes")
	case formDuration:
		return scalar(node, "!!str", remedies[form])
	case formString:
		return scalar(node, "!!str", "must be a string; quote values that YAML would parse as another type")
	case formList:
		return list(node)
	case formMap:
		return mapping(node)
	default:
		return "", fmt.Errorf("flags of type %q are not supported in a config file", form)
	}
}

func scalar(node *yaml.Node, tag, remedy string) (string, error) {
	if node.Kind != yaml.ScalarNode || node.Tag != tag {
		return "", errors.New(remedy)
	}
	return node.Value, nil
}

// checkExpansion rejects a list or map whose aliases repeat more text than a file may hold.
func checkExpansion(node *yaml.Node) error {
	size := 0
	for _, item := range node.Content {
		if size += len(resolve(item).Value); size > maxFileBytes {
			return errors.New("with its aliases expanded, the value is larger than 1 MiB, the limit for a config file")
		}
	}
	return nil
}

func list(node *yaml.Node) (string, error) {
	const remedy = "must be a list of strings, e.g. [a, b]"
	if node.Kind != yaml.SequenceNode {
		return "", errors.New(remedy)
	}
	var fields []string
	for _, item := range node.Content {
		field, err := scalar(resolve(item), "!!str", remedy)
		if err != nil {
			return "", fmt.Errorf("line %d: %w", item.Line, err)
		}
		fields = append(fields, field)
	}
	return CSV(fields), nil
}

func mapping(node *yaml.Node) (string, error) {
	const remedy = "must be a map of strings to strings; quote values that YAML would parse as another type"
	if node.Kind != yaml.MappingNode {
		return "", errors.New(remedy)
	}
	var fields []string
	seen := map[string]bool{}
	for i := 0; i+1 < len(node.Content); i += 2 {
		key, err := scalar(node.Content[i], "!!str", remedy)
		value, err2 := scalar(resolve(node.Content[i+1]), "!!str", remedy)
		if err := errors.Join(err, err2); err != nil {
			return "", fmt.Errorf("line %d: %s", node.Content[i].Line, remedy)
		}
		if strings.Contains(key, "=") || seen[key] {
			return "", fmt.Errorf("line %d: key %q is a duplicate or contains '='", node.Content[i].Line, key)
		}
		seen[key] = true
		fields = append(fields, key+"="+value)
	}
	return CSV(fields), nil
}

// CSV encodes fields as one CSV record, the syntax of pflag's list and map flags.
func CSV(fields []string) string {
	if len(fields) == 1 && fields[0] == "" {
		return `""` // csv.Writer would write an empty line
	}
	var out strings.Builder
	_ = csv.NewWriter(&out).WriteAll([][]string{fields}) // writing to memory cannot fail
	return strings.TrimSuffix(out.String(), "\n")
}
