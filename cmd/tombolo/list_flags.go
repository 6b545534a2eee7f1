// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/csv"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tombolo-dev/tombolo/cmd/tombolo/settings"
)

// This file makes every list and map flag ignore empty items, and spaces around items, keys and values, as the kubelet's parsers do.

// strictList is the host's access list, in which an empty item is a mistake, such as an unset variable.
const strictList = "node-name"

// relaxAllLists applies relaxLists to the whole command tree.
func relaxAllLists(root *cobra.Command) {
	for pending := []*cobra.Command{root}; len(pending) > 0; pending = append(pending[1:], pending[0].Commands()...) {
		relaxLists(pending[0].Flags())
	}
	// pflag omits the default of an empty list only for its own type.
	printUsage := root.UsageFunc()
	root.SetUsageFunc(func(cmd *cobra.Command) error {
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if list, ok := f.Value.(relaxedList); ok {
				f.Value = list.listValue
			}
		})
		defer relaxLists(cmd.Flags())
		return printUsage(cmd)
	})
}

// relaxLists replaces the parsers of the list and map flags in fs. It is idempotent.
func relaxLists(fs *pflag.FlagSet) {
	fs.VisitAll(func(f *pflag.Flag) {
		switch value := f.Value.(type) {
		case relaxedList, relaxedMap:
		case listValue:
			if f.Name != strictList {
				f.Value = relaxedList{value}
			}
		default:
			if value.Type() == "stringToString" {
				f.Value = relaxedMap{Value: value, bareKeys: f.Name == "node-labels"}
			}
		}
	})
}

type listValue interface {
	pflag.Value
	pflag.SliceValue
}

type relaxedList struct{ listValue }

func (v relaxedList) Set(text string) error {
	items := splitQuoted(text)
	if len(items) == 0 { // an empty list turns some flags off, so validation decides whether "," means that
		return v.listValue.Set(text)
	}
	record, err := settings.CSV(items)
	if err != nil {
		return err
	}
	return v.listValue.Set(record)
}

type relaxedMap struct {
	pflag.Value
	// bareKeys gives an item without "=" the empty value. The kubelet does that only for --node-labels.
	bareKeys bool
}

func (v relaxedMap) Set(text string) error {
	for _, item := range splitQuoted(text) {
		key, value, ok := strings.Cut(item, "=")
		if !ok && !v.bareKeys {
			return errors.New("must be comma-separated key=value pairs")
		}
		record, err := settings.CSV([]string{strings.TrimSpace(key) + "=" + strings.TrimSpace(value)})
		if err != nil {
			return err
		}
		if err := v.Value.Set(record); err != nil {
			return err
		}
	}
	return nil
}

// splitQuoted is splitList that also accepts pflag's CSV, in which a quoted item may contain commas. If text is not valid CSV, its
// quotes belong to the items, as in If-Match:"v1".
func splitQuoted(text string) []string {
	reader := csv.NewReader(strings.NewReader(text))
	reader.TrimLeadingSpace, reader.FieldsPerRecord = true, -1
	records, err := reader.ReadAll()
	if err != nil || !strings.Contains(text, `"`) {
		return splitList(text)
	}
	items := slices.Concat(records...)
	for i, item := range items {
		items[i] = strings.TrimSpace(item)
	}
	return slices.DeleteFunc(items, func(item string) bool { return item == "" })
}

// splitList returns the comma-separated items of text that are not blank, without surrounding spaces.
func splitList(text string) (items []string) {
	for item := range strings.SplitSeq(text, ",") {
		if item = strings.TrimSpace(item); item != "" {
			items = append(items, item)
		}
	}
	return items
}
