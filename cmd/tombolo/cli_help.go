// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/term"
)

// flagGroup names the flags of one topic, in the order in which the help lists them.
type flagGroup struct {
	title string
	flags []string
}

// flagGroups has the groups of the commands with many flags, by command path. The most important group comes first.
var flagGroups = map[string][]flagGroup{
	"tombolo node":  nodeFlagGroups,
	"tombolo host":  hostFlagGroups,
	"tombolo check": slices.Concat([]flagGroup{{"Check", []string{"output", "timeout"}}}, nodeFlagGroups),
}

// hideInternalFlags omits flags that only Tombolo or its chart sets from the help, the reference and the default config file. They still
// work as flags, environment variables and config keys. List a released one in hiddenFlags of test/compat.
func hideInternalFlags(fs *pflag.FlagSet, names ...string) {
	for _, name := range names {
		fs.Lookup(name).Hidden = true
	}
}

// ungroupedTitle is the title of the section for the flags that no group names.
const ungroupedTitle = "Other"

// flagSections returns the visible flags of cmd as one flag set per group, named by its title. It omits empty sets, and returns nil for a
// command without groups.
func flagSections(cmd *cobra.Command) (sections []*pflag.FlagSet) {
	groups := flagGroups[cmd.CommandPath()]
	if groups == nil {
		return nil
	}
	listed := map[string]bool{}
	for _, group := range slices.Concat(groups, []flagGroup{{ungroupedTitle, visibleFlags(cmd)}}) {
		section := pflag.NewFlagSet(group.title, pflag.ContinueOnError)
		section.SortFlags = false
		for _, name := range group.flags {
			if f := cmd.Flags().Lookup(name); f != nil && !f.Hidden && !listed[name] {
				section.AddFlag(f)
				listed[name] = true
			}
		}
		if section.HasFlags() {
			sections = append(sections, section)
		}
	}
	return sections
}

// groupFlagsInUsage makes the commands in flagGroups print their flags in sections, wrapped to the width of stdout if that is a terminal.
//
// component-base's helpers would omit examples and subcommands, and sort each section by name. A cobra usage template would keep the
// linker from removing unused methods.
func groupFlagsInUsage(root *cobra.Command, stdout io.Writer) {
	printUsage := root.UsageFunc()
	root.SetUsageFunc(func(cmd *cobra.Command) error {
		sections := flagSections(cmd)
		if sections == nil {
			return printUsage(cmd)
		}
		_, err := io.WriteString(cmd.OutOrStderr(), groupedUsage(cmd, sections, terminalWidth(stdout)))
		return err
	})
}

// groupedUsage is cobra's usage text with sections in place of the single list of flags. A width of 0 disables wrapping.
func groupedUsage(cmd *cobra.Command, sections []*pflag.FlagSet, width int) string {
	var out strings.Builder
	fmt.Fprintf(&out, "Usage:\n  %s\n", cmd.UseLine())
	if cmd.HasAvailableSubCommands() {
		fmt.Fprintf(&out, "  %s [command]\n", cmd.CommandPath())
	}
	fmt.Fprintf(&out, "\nExamples:\n%s\n", cmd.Example)
	if cmd.HasAvailableSubCommands() {
		out.WriteString("\nAvailable Commands:\n")
	}
	for _, sub := range cmd.Commands() {
		if sub.IsAvailableCommand() {
			fmt.Fprintf(&out, "  %-*s %s\n", sub.NamePadding(), sub.Name(), sub.Short)
		}
	}
	for _, section := range sections {
		fmt.Fprintf(&out, "\n%s flags:\n%s", section.Name(), section.FlagUsagesWrapped(width))
	}
	if cmd.HasAvailableSubCommands() {
		fmt.Fprintf(&out, "\nUse \"%s [command] --help\" for more information about a command.\n", cmd.CommandPath())
	}
	return out.String()
}

// terminalWidth returns the number of columns of w, or 0 if w is not a terminal.
func terminalWidth(w io.Writer) int {
	file, ok := w.(*os.File)
	if !ok {
		return 0
	}
	width, _, _ := term.GetSize(int(file.Fd())) // 0 after an error
	return width
}
