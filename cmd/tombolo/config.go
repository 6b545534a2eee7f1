// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tombolo-dev/tombolo/cmd/tombolo/settings"
	"github.com/tombolo-dev/tombolo/internal/host/policy"
)

// Values of the kind field in config files.
const (
	kindNode = "NodeConfig"
	kindHost = "HostConfig"
)

// configured is a subcommand that accepts a config file.
type configured struct {
	cmd  *cobra.Command
	kind string
	// validate reports all invalid flag values.
	validate func() error
}

// addConfigFlag adds --config to cmd. It must be called after the other flags are registered.
func (p *process) addConfigFlag(cmd *cobra.Command, kind string, validate func() error) {
	cmd.Flags().String("config", "", "config file for this command, of kind "+kind+"; generate one with 'tombolo config default'")
	p.configured = append(p.configured, configured{cmd, kind, validate})
}

// acceptKubeletKey lets a config file set a flag under the name of the KubeletConfiguration field that has the same meaning and type.
func acceptKubeletKey(fs *pflag.FlagSet, flag, key string) {
	fs.Lookup(flag).Annotations = map[string][]string{settings.KubeletKey: {key}}
}

// applySettings fills the flags that are not on the command line from the environment and, if cmd accepts one, the config file.
func (p *process) applySettings(cmd *cobra.Command) error {
	i := slices.IndexFunc(p.configured, func(c configured) bool { return c.cmd == cmd })
	if i < 0 {
		return usage(p.apply(cmd, nil))
	}
	path := p.configPath(cmd)
	if path == "" {
		return p.applyFile(p.configured[i], nil)
	}
	file, err := settings.Read(path)
	if err != nil {
		return p.withEnvErrors(p.configured[i], errors.New(prefixLines("--config: ", err)))
	}
	return p.applyFile(p.configured[i], file)
}

// configPath returns the config file of a command that accepts one, or "".
func (p *process) configPath(cmd *cobra.Command) string {
	path, err := cmd.Flags().GetString("config")
	if err == nil && !cmd.Flags().Changed("config") {
		path, _ = p.lookupEnv(settings.EnvName("config"))
	}
	return path
}

// applyFile applies the environment and file, which may be nil. If that fails, it also validates the flags, so that all errors
// are reported together. Otherwise the subcommand validates them later.
func (p *process) applyFile(c configured, file *settings.File) error {
	if file != nil && file.Kind() != c.kind {
		return p.withEnvErrors(c, fmt.Errorf("--config: the file has kind %q, but %s requires kind %s", file.Kind(), c.cmd.CommandPath(), c.kind))
	}
	problems := p.apply(c.cmd, file)
	if len(problems) == 0 {
		return nil
	}
	return usage(append(problems, c.validate()))
}

// withEnvErrors combines err, an unusable config file, with any errors in the environment. It does not validate the flags,
// because the missing values may be in the file.
func (p *process) withEnvErrors(c configured, err error) error {
	return usage(append([]error{err}, p.apply(c.cmd, nil)...))
}

// apply sets the flags of cmd from the environment and file, which may be nil, and records their origins.
func (p *process) apply(cmd *cobra.Command, file *settings.File) (problems []error) {
	p.origins, problems = settings.Apply(cmd.Flags(), settings.Sources{File: file, LookupEnv: p.lookupEnv})
	return problems
}

func newConfigCommand(p *process) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "config",
		Short: "Generate and validate config files",
		Long: `Generates config files with all defaults, and validates existing ones. 'tombolo node --config FILE' reads a NodeConfig, and
'tombolo host --config FILE' a HostConfig. Keys are the flag names in camelCase: --host-ca-file is hostCAFile. Omitted keys
keep their defaults.`,
		Example: `  tombolo config default node > node.yaml
  tombolo config check node.yaml`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newConfigDefaultCommand(p), newConfigCheckCommand(p))
	return cmd
}

func newConfigDefaultCommand(p *process) *cobra.Command {
	return &cobra.Command{
		Use:   "default [node|host]",
		Short: "Print a config file with all defaults",
		Long:  "Prints a config file for 'tombolo node' (the default) or 'tombolo host' with every setting, its description and its default value.",
		Example: `  tombolo config default node > node.yaml
  tombolo config default host > host.yaml`,
		ValidArgs: []string{"node", "host"},
		RunE: func(_ *cobra.Command, args []string) error {
			name := "node"
			if len(args) > 0 {
				name = args[0]
			}
			i := slices.IndexFunc(p.configured, func(c configured) bool { return c.cmd.Name() == name })
			if i < 0 || len(args) > 1 {
				return usageError{fmt.Errorf("%q: must be node or host", strings.Join(args, " "))}
			}
			c := p.configured[i]
			c.cmd.Flags().SortFlags = false
			text, err := settings.Defaults(c.kind, c.cmd.Flags())
			if err != nil {
				return err
			}
			_, err = fmt.Fprintf(p.stdout, "# Configuration for '%s'. Omitted keys default to the values shown here.\n"+
				"# Flags and environment variables (TOMBOLO_...) override this file. Validate it with: tombolo config check FILE\n%s", c.cmd.CommandPath(), text)
			return err
		},
	}
}

func newConfigCheckCommand(p *process) *cobra.Command {
	return &cobra.Command{
		Use:   "check FILE [-- FLAGS]",
		Short: "Validate a config file",
		Long: `Validates a config file together with the environment and any flags after '--', exactly as 'tombolo node' or 'tombolo host'
would. Every error is reported with its line number. To verify the files and addresses that it references, run 'tombolo check'.

The file may also be a HostPolicy, which is validated as by 'tombolo host --policy'.`,
		Example: `  tombolo config check /etc/tombolo/node.yaml
  tombolo config check /etc/tombolo/node.yaml -- --name edge-1`,
		RunE: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return usageError{errors.New("missing argument: expected the path of a config file")}
			}
			return p.checkFile(args[0], args[1:])
		},
	}
}

// checkFile validates a config file, combined with flags, as the subcommand for its kind would.
func (p *process) checkFile(path string, flags []string) error {
	data, err := settings.ReadBytes(path)
	if err != nil {
		return usageError{err}
	}
	file, err := settings.Parse(path, data)
	// The policy's own parser has the last word on a file that it accepts.
	if _, invalid := policy.Parse(data, policy.Dirs{}); invalid == nil || err == nil && file.Kind() == policy.Kind {
		return p.reportPolicy(path, invalid, flags)
	}
	if err != nil {
		return usageError{err}
	}
	i := slices.IndexFunc(p.configured, func(c configured) bool { return c.kind == file.Kind() })
	if i < 0 {
		return usageError{fmt.Errorf("%s: unknown kind %q: must be %s (tombolo node), %s (tombolo host) or %s (tombolo host --policy)",
			path, file.Kind(), kindNode, kindHost, policy.Kind)}
	}
	c := p.configured[i]
	if err := c.cmd.ParseFlags(flags); err != nil {
		return usageError{flagError{c.cmd, err}.explain()}
	}
	if more := c.cmd.Flags().Args(); len(more) > 0 {
		return usageError{fmt.Errorf("%q: expected one file, followed only by -- and flags of %s", strings.Join(more, " "), c.cmd.CommandPath())}
	}
	if err := p.applyFile(c, file); err != nil {
		return err
	}
	if err := c.validate(); err != nil {
		return err
	}
	_, err = fmt.Fprintf(p.stdout, "%s is a valid %s\n", path, c.kind)
	return err
}

// reportPolicy reports the result of parsing a host policy.
func (p *process) reportPolicy(path string, invalid error, flags []string) error {
	if len(flags) > 0 {
		return usageError{fmt.Errorf("%q: expected one file, because a %s takes no flags", strings.Join(flags, " "), policy.Kind)}
	}
	if invalid != nil {
		return usageError{fmt.Errorf("%s: %w", path, invalid)}
	}
	_, err := fmt.Fprintf(p.stdout, "%s is a valid %s\n", path, policy.Kind)
	return err
}
