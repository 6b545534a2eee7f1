// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tombolo-dev/tombolo/internal/host/hostpb"
	treeversion "github.com/tombolo-dev/tombolo/internal/version"
)

// The linker sets these in release builds (-X main.version=...). date is the commit time in RFC 3339 format, which keeps builds
// reproducible.
var version, commit, date string

// buildVersion returns the version set by the linker or, failing that, that of the source tree.
func buildVersion() string { return newBuild().Version }

// build describes this binary. Its JSON form is stable: fields may be added but never change.
type build struct {
	Version  string `json:"version"`
	Commit   string `json:"commit"`
	Date     string `json:"date"`
	Go       string `json:"go"`
	Platform string `json:"platform"`
	// Protocol is the protobuf package of the node-to-host protocol.
	Protocol string `json:"protocol"`
}

// newBuild returns the build information. Unknown fields are empty, but Version is always set.
func newBuild() build {
	info, _ := debug.ReadBuildInfo()
	return describeBuild(build{Version: version, Commit: commit, Date: date}, info)
}

// describeBuild fills the fields that the linker left empty from info, which may be nil.
func describeBuild(b build, info *debug.BuildInfo) build {
	b.Go, b.Platform = runtime.Version(), runtime.GOOS+"/"+runtime.GOARCH
	b.Protocol = strings.TrimSuffix(hostpb.HostService_ServiceDesc.ServiceName, ".HostService")
	if info != nil {
		for _, setting := range info.Settings {
			switch setting.Key {
			case "vcs.revision":
				b.Commit = cmp.Or(b.Commit, setting.Value)
			case "vcs.time":
				b.Date = cmp.Or(b.Date, setting.Value)
			}
		}
	}
	b.Version = cmp.Or(b.Version, treeversion.Default(info))
	return b
}

// String formats the build information as one line.
func (b build) String() string {
	text := fmt.Sprintf("tombolo %s %s %s protocol %s", b.Version, b.Go, b.Platform, b.Protocol)
	if b.Commit != "" {
		text += " commit " + b.Commit
	}
	if b.Date != "" {
		text += " of " + b.Date
	}
	return text
}

// addVersionFlag adds --version to the root command. Cobra's own flag would need SetVersionTemplate, and any use of text/template
// makes the linker keep every exported method, which adds 20 MB to the binary.
func addVersionFlag(root *cobra.Command) {
	requested, otherwise := root.Flags().BoolP("version", "v", false, "version for tombolo"), root.RunE
	root.RunE = func(cmd *cobra.Command, args []string) error {
		if !*requested {
			return otherwise(cmd, args)
		}
		_, err := fmt.Fprintln(cmd.OutOrStdout(), newBuild())
		return err
	}
}

func newVersionCommand(p *process) *cobra.Command {
	var output outputFormat
	cmd := &cobra.Command{
		Use:   "version",
		Short: "Print the version",
		Long:  "Prints the version, the build information and the version of the node-to-host protocol.",
		Example: `  tombolo version
  tombolo version -o json`,
		Args: noArgs,
		RunE: func(*cobra.Command, []string) error {
			if err := usage(output.check()); err != nil {
				return err
			}
			if output.json() {
				return printJSON(p.stdout, newBuild())
			}
			_, err := fmt.Fprintln(p.stdout, newBuild())
			return err
		},
	}
	output.addFlag(cmd.Flags())
	return cmd
}
