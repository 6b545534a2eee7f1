// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/csv"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tombolo-dev/tombolo/cmd/tombolo/settings"
	"github.com/tombolo-dev/tombolo/internal/util/suggest"
)

// flagError is a flag parsing error from pflag.
type flagError struct {
	cmd *cobra.Command
	error
}

// all returns every flag error in args. pflag stops at the first error, so all removes the offending flag and parses the
// remaining arguments again.
func (e flagError) all(p *process, args []string) error {
	problems := []error{e.explain()}
	for rest, ok := e.without(args); ok; rest, ok = e.without(rest) {
		again := *p
		cmd, flags, err := newRootCommand(&again).Find(rest)
		if err != nil || cmd.CommandPath() != e.cmd.CommandPath() {
			break // the removed argument was part of the command name
		}
		if err = cmd.ParseFlags(flags); err == nil {
			break
		}
		e = flagError{cmd, err}
		problems = append(problems, e.explain())
	}
	return errors.Join(problems...)
}

// explain rewrites the pflag error to name the flag and a remedy.
func (e flagError) explain() error {
	var unknown *pflag.NotExistError
	var invalid *pflag.InvalidValueError
	var missing *pflag.ValueRequiredError
	switch {
	case errors.As(e.error, &unknown) && unknown.GetSpecifiedShortnames() != "":
		return fmt.Errorf("unknown flag -%s for %q", unknown.GetSpecifiedName(), e.cmd.CommandPath())
	case errors.As(e.error, &unknown):
		problem := fmt.Sprintf("unknown flag --%s for %q", unknown.GetSpecifiedName(), e.cmd.CommandPath())
		if near := suggest.Nearest(unknown.GetSpecifiedName(), visibleFlags(e.cmd)); near != "" {
			problem += fmt.Sprintf("; did you mean --%s?", near)
		}
		return errors.New(problem)
	case errors.As(e.error, &invalid):
		return fmt.Errorf("--%s: %s", invalid.GetFlag().Name, settings.Remedy(invalid.GetFlag(), invalid.GetValue()))
	case errors.As(e.error, &missing):
		return fmt.Errorf("--%s requires a value", missing.GetFlag().Name)
	default:
		return e.error
	}
}

// without returns args without the offending flag. ok is false if that flag cannot be identified.
func (e flagError) without(args []string) (rest []string, ok bool) {
	var unknown *pflag.NotExistError
	var invalid *pflag.InvalidValueError
	var name string
	switch {
	case errors.As(e.error, &unknown) && unknown.GetSpecifiedShortnames() == "":
		name = "--" + unknown.GetSpecifiedName()
	case errors.As(e.error, &invalid):
		name = "--" + invalid.GetFlag().Name
	default:
		return nil, false
	}
	for i, arg := range args {
		if strings.HasPrefix(arg, name+"=") {
			return slices.Delete(slices.Clone(args), i, i+1), true
		}
		if arg != name {
			continue
		}
		end := i + 1
		if invalid != nil && end < len(args) {
			end++ // also remove the flag's value
		}
		return slices.Delete(slices.Clone(args), i, end), true
	}
	return nil, false
}

// checkMissingValues rejects flags that consumed the next flag as their value because their own value was omitted.
func checkMissingValues(cmd *cobra.Command) error {
	var problems []error
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if next, ok := strings.CutPrefix(f.Value.String(), "--"); ok && cmd.Flags().Lookup(next) != nil {
			problems = append(problems, fmt.Errorf("--%s requires a value, but is followed by the flag --%s", f.Name, next))
		}
	})
	return usage(problems)
}

// securityFlags restrict access to a host. An empty value, as from an unset shell variable, would silently lift the restriction.
var securityFlags = []string{"policy", "host-policy", "node-name"}

// checkEmptySecurityFlags rejects securityFlags that are set to an empty value on the command line or in the environment.
func (p *process) checkEmptySecurityFlags(cmd *cobra.Command) error {
	var problems []error
	for _, name := range securityFlags {
		f := cmd.Flags().Lookup(name)
		if f == nil {
			continue
		}
		from, value, set := "--"+name, f.Value.String(), f.Changed
		if !set {
			from = settings.EnvName(name)
			value, set = p.lookupEnv(from)
		}
		if set && (value == "" || value == "[]") {
			problems = append(problems, fmt.Errorf("%s is empty: set a value, or omit it", from))
		}
	}
	return usage(problems)
}

// visibleFlags returns the names of the flags of cmd that are not hidden.
func visibleFlags(cmd *cobra.Command) (names []string) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			names = append(names, f.Name)
		}
	})
	return names
}

// strictList is the host's access list, in which an empty item is a mistake, such as an unset variable.
const strictList = "node-name"

// relaxAllLists makes every list and map flag in the command tree ignore empty items, and spaces around items, keys and values, as the
// kubelet's parsers do.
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
	return v.listValue.Set(settings.CSV(items))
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
		record := settings.CSV([]string{strings.TrimSpace(key) + "=" + strings.TrimSpace(value)})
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
	return nonBlank(slices.Concat(records...))
}

// splitList returns the comma-separated items of text that are not blank, without surrounding spaces.
func splitList(text string) []string { return nonBlank(strings.Split(text, ",")) }

// nonBlank returns the entries that are not blank, without surrounding spaces.
func nonBlank(entries []string) (items []string) {
	for _, item := range entries {
		if item = strings.TrimSpace(item); item != "" {
			items = append(items, item)
		}
	}
	return items
}

// normalizeFlagName treats underscores as hyphens, and maps the kubelet's --logging-format to --log-format.
func normalizeFlagName(_ *pflag.FlagSet, name string) pflag.NormalizedName {
	if name = strings.ReplaceAll(name, "_", "-"); name == "logging-format" {
		name = "log-format"
	}
	return pflag.NormalizedName(name)
}
