// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// shells lists the supported shells and their completion script generators.
var shells = []struct {
	name  string
	write func(root *cobra.Command, p *process) error
}{
	{"bash", func(root *cobra.Command, p *process) error { return root.GenBashCompletionV2(p.stdout, true) }},
	{"zsh", func(root *cobra.Command, p *process) error { return root.GenZshCompletion(p.stdout) }},
	{"fish", func(root *cobra.Command, p *process) error { return root.GenFishCompletion(p.stdout, true) }},
	{"powershell", func(root *cobra.Command, p *process) error { return root.GenPowerShellCompletionWithDesc(p.stdout) }},
}

func newCompletionCommand(p *process) *cobra.Command {
	var names []string
	for _, shell := range shells {
		names = append(names, shell.name)
	}
	return &cobra.Command{
		Use:   "completion " + strings.Join(names, "|"),
		Short: "Generate a shell completion script",
		Long:  "Prints a script that completes commands, flags and flag values in the specified shell.",
		Example: `  # bash, for the current session and permanently
  source <(tombolo completion bash)
  tombolo completion bash > /etc/bash_completion.d/tombolo

  # zsh
  tombolo completion zsh > "${fpath[1]}/_tombolo"

  # fish
  tombolo completion fish > ~/.config/fish/completions/tombolo.fish

  # PowerShell
  tombolo completion powershell | Out-String | Invoke-Expression`,
		ValidArgs: names,
		RunE: func(cmd *cobra.Command, args []string) error {
			for _, shell := range shells {
				if slices.Equal(args, []string{shell.name}) {
					return shell.write(cmd.Root(), p)
				}
			}
			return usageError{fmt.Errorf("%q: expected one shell: %s", strings.Join(args, " "), strings.Join(names, ", "))}
		},
	}
}

// choices lists the valid values of enum flags.
var choices = map[string][]string{
	"log-format":           logFormats,
	"log-level":            logLevels,
	"output":               {outputText, outputJSON},
	"memory-swap-behavior": {noSwap, limitedSwap},
}

// completeFlags registers value completion for the flags of cmd and its subcommands. The flag's name determines whether it
// completes to fixed choices, directories, files or nothing.
func completeFlags(cmd *cobra.Command) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		complete := cobra.NoFileCompletions
		switch {
		case choices[f.Name] != nil:
			complete = cobra.FixedCompletions(choices[f.Name], cobra.ShellCompDirectiveNoFileComp)
		case isPath(f.Name, "dir", "path", "root"):
			complete = cobra.FixedCompletions(nil, cobra.ShellCompDirectiveFilterDirs)
		case isPath(f.Name, "file", "config", "kubeconfig", "policy", "hosts", "agent", "containerd"):
			complete = cobra.FixedCompletions(nil, cobra.ShellCompDirectiveDefault)
		}
		// Registration fails only if the flag does not exist or already has a completion function.
		_ = cmd.RegisterFlagCompletionFunc(f.Name, complete)
	})
	for _, sub := range cmd.Commands() {
		completeFlags(sub)
	}
}

// isPath reports whether the last word of the flag's name is one of words.
func isPath(flag string, words ...string) bool {
	return slices.Contains(words, flag[strings.LastIndex(flag, "-")+1:])
}
