// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tombolo-dev/tombolo/cmd/tombolo/settings"
	"github.com/tombolo-dev/tombolo/link"
)

// applyHostConfig fills the unset flags of a subcommand of "tombolo host" from the HostConfig at path, unless path is empty. It
// ignores the keys for flags that only "tombolo host" has.
func applyHostConfig(cmd *cobra.Command, path string) (err error) {
	if path == "" {
		return nil
	}
	defer func() {
		if err != nil {
			err = usageError{errors.New(prefixLines("--config: ", err))}
		}
	}()
	file, err := settings.Read(path)
	if err != nil {
		return err
	}
	if file.Kind() != kindHost {
		return fmt.Errorf("the file has kind %q, but %s requires kind %s", file.Kind(), cmd.CommandPath(), kindHost)
	}
	hostFlags, merged := pflag.NewFlagSet("", pflag.ContinueOnError), pflag.NewFlagSet("", pflag.ContinueOnError)
	new(hostOptions).addFlags(hostFlags)
	hostFlags.VisitAll(func(f *pflag.Flag) {
		if own := cmd.Flags().Lookup(f.Name); own != nil {
			f = own
		}
		merged.AddFlag(f)
	})
	_, problems := settings.Apply(merged, settings.Sources{File: file, LookupEnv: func(string) (string, bool) { return "", false }})
	return errors.Join(problems...)
}

// socketPath returns the path in a value of --containerd.
func socketPath(value string) string { return strings.TrimPrefix(value, link.SchemeUnix+"://") }
