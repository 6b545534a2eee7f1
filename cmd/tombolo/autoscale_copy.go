// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"
)

func newCopyBinaryCommand() *cobra.Command {
	return &cobra.Command{
		Use:     "copy-binary PATH",
		Short:   "Copy the tombolo binary to the given path, so that the autoscaler can run in its cloud driver's image",
		Long:    `The chart runs this command in the autoscaler's init container, because Tombolo's image has no cp.`,
		Example: `  tombolo autoscale copy-binary /tombolo/bin/tombolo`,
		Args:    oneArg("expected one argument: the path of the copy"),
		RunE: func(_ *cobra.Command, args []string) error {
			if err := copyOwnBinary(args[0]); err != nil {
				return fmt.Errorf("copying the binary: %w", err)
			}
			return nil
		},
	}
}

// copyOwnBinary overwrites path, so a repetition completes an interrupted copy.
func copyOwnBinary(path string) error {
	own, err := os.Open("/proc/self/exe")
	if err != nil {
		return err
	}
	defer own.Close()
	copied, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o755) //nolint:gosec // the copy must be executable
	if err != nil {
		return err
	}
	_, err = io.Copy(copied, own)
	return errors.Join(err, copied.Close())
}
