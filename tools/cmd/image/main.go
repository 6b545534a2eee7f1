// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command image builds tombolo for every architecture and assembles the container image of it, without a builder or a registry.
// Beside the archive it writes the bill of materials of each program.
//
// Run it from the repository as: go run -C tools ./cmd/image -version VERSION -out FILE
package main

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/tombolo-dev/tombolo/tools/internal/image"
	"github.com/tombolo-dev/tombolo/tools/internal/release"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	version := flag.String("version", "", "version of the program and tag of the image; internal/version/VERSION and the commit if empty")
	name := flag.String("name", "ghcr.io/tombolo-dev/tombolo", "name of the image")
	out := flag.String("out", "../bin/tombolo-image.tar", "archive to write")
	archs := flag.String("arch", image.Architectures, "architectures, separated by commas")
	flag.Parse()
	if err := run(ctx, *version, *name, *out, strings.Split(*archs, ",")); err != nil {
		fmt.Fprintln(os.Stderr, "image:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, version, name, out string, archs []string) (err error) {
	if version == "" {
		if version, err = release.DefaultVersion(ctx, ".."); err != nil {
			return err
		}
	}
	stamp, err := image.NewStamp(ctx, "..", version)
	if err != nil {
		return err
	}
	programs, err := image.Build(ctx, "..", archs, stamp)
	if err != nil {
		return err
	}
	licenses, err := image.ReadLicenses("..")
	if err != nil {
		return err
	}
	index, err := image.Assemble(programs, licenses, version, stamp.Created)
	if err != nil {
		return err
	}
	digest, err := index.Digest()
	if err != nil {
		return err
	}
	tag := name + ":" + stamp.Tag()
	if err := image.Write(index, tag, out); err != nil {
		return err
	}
	fmt.Printf("%s: %s@%s\n", out, tag, digest)
	return writeSBOMs(programs, version, stamp.Created, out)
}

// writeSBOMs writes the bill of materials of each program beside the archive.
func writeSBOMs(programs map[string][]byte, version string, created time.Time, out string) error {
	for _, arch := range slices.Sorted(maps.Keys(programs)) {
		data, err := image.SBOM(programs[arch], version, created)
		if err != nil {
			return err
		}
		file := strings.TrimSuffix(out, ".tar") + "-" + arch + ".cdx.json"
		if err := os.WriteFile(file, data, 0o644); err != nil {
			return err
		}
		fmt.Println(file)
	}
	return nil
}
