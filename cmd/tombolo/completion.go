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

func newCompletionCommand(p *process) *cobra.Command {
	names := []string{"bash", "zsh", "fish", "powershell"}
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
			switch shell := strings.Join(args, " "); shell {
			case "bash":
				return cmd.Root().GenBashCompletionV2(p.stdout, true)
			case "zsh":
				return cmd.Root().GenZshCompletion(p.stdout)
			case "fish":
				return cmd.Root().GenFishCompletion(p.stdout, true)
			case "powershell":
				return cmd.Root().GenPowerShellCompletionWithDesc(p.stdout)
			default:
				return usageError{fmt.Errorf("%q: expected one shell: %s", shell, strings.Join(names, ", "))}
			}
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
