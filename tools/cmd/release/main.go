// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command release implements make release and make publish.
//
// Run it from the repository as: go run -C tools ./cmd/release [FLAGS] dist|publish|check-tag
//
// The release workflow runs check-tag with its git tag as -version, and sets $DIGEST_FILE to get the digests that publish has pushed.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/tombolo-dev/tombolo/tools/internal/image"
	"github.com/tombolo-dev/tombolo/tools/internal/release"
)

const (
	source = ".."
	// The chart's own values name this registry.
	defaultRegistry  = "ghcr.io/tombolo-dev"
	defaultDownloads = "https://github.com/tombolo-dev/tombolo/releases/download/v"
)

type options struct {
	version, registry, archs, downloads string
	plainHTTP                           bool
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	var o options
	flag.StringVar(&o.version, "version", "", "semantic version of the release; internal/version/VERSION and the commit if empty")
	flag.StringVar(&o.registry, "registry", "", "HOST[:PORT][/PATH] below which the image and the chart are published")
	flag.StringVar(&o.archs, "arch", "", "architectures of the image, separated by commas; "+image.Architectures+" if empty")
	flag.StringVar(&o.downloads, "downloads", "", "URL below which the files of dist will be served, for the krew manifest")
	flag.BoolVar(&o.plainHTTP, "plain-http", false, "allow a registry without TLS at a public address")
	flag.Parse()
	if err := run(ctx, flag.Arg(0), o); err != nil {
		fmt.Fprintln(os.Stderr, "Error:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, command string, o options) (err error) {
	if command == "check-tag" {
		return release.CheckTag(source, o.version)
	}
	if command != "dist" && command != "publish" {
		return errors.New("the command must be dist, publish or check-tag")
	}
	if command == "dist" {
		o.registry = cmp.Or(o.registry, defaultRegistry)
	}
	r := &release.Release{
		Source:        source,
		Architectures: strings.Split(cmp.Or(o.archs, image.Architectures), ","),
		Compile:       image.Compile,
		Progress:      os.Stderr,
		DigestFile:    os.Getenv("DIGEST_FILE"),
	}
	if r.Repository, err = release.Repository(o.registry, o.plainHTTP); err != nil {
		return err
	}
	version, err := release.Version(ctx, source, o.version)
	if err != nil {
		return err
	}
	if r.Stamp, err = image.NewStamp(ctx, source, version); err != nil {
		return err
	}
	if command == "publish" {
		return r.Publish(ctx, os.Stdout)
	}
	return r.Dist(ctx, source+"/dist", cmp.Or(o.downloads, defaultDownloads+strings.TrimPrefix(version, "v")))
}
