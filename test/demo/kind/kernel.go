// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/tombolo-dev/tombolo/test/demo/show"
)

const (
	kernelCheckDir     = stateDir + "/kernelcheck"
	kernelCheckArchive = kernelCheckDir + ".tar"
	// kernelCheckImage has the prefix that podman would add.
	kernelCheckImage = "localhost/" + clusterName + "-kernelcheck"
)

// checkKernel runs the command kernelcheck on the engine's kernel. The image has only that command, so the check pulls nothing.
func (d *demo) checkKernel(ctx context.Context) error {
	show.Heading("Check the engine's kernel")
	build := "GOOS=linux GOARCH=" + d.engine.arch + " CGO_ENABLED=0 go build -o " + kernelCheckDir + "/ ./test/demo/kind/kernelcheck"
	if err := d.shell.Run(ctx, build); err != nil {
		return err
	}
	if err := writeArchive(kernelCheckArchive, kernelCheckDir); err != nil {
		return fmt.Errorf("writing %s: %w", kernelCheckArchive, err)
	}
	if _, err := d.engine.output(ctx, "import", kernelCheckArchive, kernelCheckImage); err != nil {
		return err
	}
	checkErr := d.shell.Run(ctx, d.engine.name+" run --rm --privileged --userns=host --network none "+kernelCheckImage+" /kernelcheck")
	if checkErr != nil {
		checkErr = fmt.Errorf("checking the kernel of %s: %w", d.engine.name, checkErr)
	}
	_, err := d.engine.output(ctx, "image", "rm", kernelCheckImage)
	return errors.Join(checkErr, err)
}

// writeArchive does not run tar, which on macOS adds extended attributes that the engine rejects.
func writeArchive(name, dir string) error {
	var data bytes.Buffer
	archive := tar.NewWriter(&data)
	if err := archive.AddFS(os.DirFS(dir)); err != nil {
		return err
	}
	if err := archive.Close(); err != nil {
		return err
	}
	return os.WriteFile(name, data.Bytes(), 0o600)
}
