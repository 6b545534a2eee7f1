// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package release

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/tombolo-dev/tombolo/tools/internal/image"
)

// Release describes what to build.
type Release struct {
	// Source is the root of the repository.
	Source string
	Stamp  image.Stamp
	// Repository is where the image is, or will be, published.
	Repository    name.Repository
	Architectures []string
	// Compile returns the binary of a command in cmd.
	Compile func(ctx context.Context, dir, command, goos, arch string, s image.Stamp) ([]byte, error)
	// Progress receives one line per step.
	Progress io.Writer
	// DigestFile, if set, is the file to which Publish writes the lines image=DIGEST and chart=DIGEST, for their attestation.
	DigestFile string
}

// Repository returns the image's repository below registry, which is HOST[:PORT][/PATH].
func Repository(registry string, plainHTTP bool) (name.Repository, error) {
	const example = "for example REGISTRY=registry.example.com/team"
	if registry == "" {
		return name.Repository{}, fmt.Errorf("REGISTRY is required: set it to a registry that the cluster can pull from, %s", example)
	}
	// Without this check, a missing host would select Docker Hub.
	if host, _, _ := strings.Cut(registry, "/"); strings.Contains(registry, "://") || !strings.ContainsAny(host, ".:") {
		return name.Repository{}, fmt.Errorf("REGISTRY %q must start with the registry's host name, without a scheme, %s", registry, example)
	}
	var options []name.Option
	if plainHTTP {
		options = append(options, name.Insecure)
	}
	repository, err := name.NewRepository(strings.TrimRight(registry, "/")+"/tombolo", options...)
	if err != nil {
		return name.Repository{}, fmt.Errorf("REGISTRY %q: %w", registry, err)
	}
	return repository, nil
}

// host returns the registry's name as runtimes and credential files know it.
func (r *Release) host() string {
	if host := r.Repository.RegistryStr(); host != name.DefaultRegistry {
		return host
	}
	return "docker.io"
}

func (r *Release) compile(ctx context.Context, command, goos, arch string) ([]byte, error) {
	fmt.Fprintf(r.Progress, "Building %s %s for %s/%s\n", command, r.Stamp.Version, goos, arch)
	return r.Compile(ctx, r.Source, command, goos, arch, r.Stamp)
}

// builtImage is a multi-arch image with its binaries, by architecture, and their licenses.
type builtImage struct {
	index    v1.ImageIndex
	digest   v1.Hash
	programs map[string][]byte
	licenses image.Licenses
}

func (r *Release) buildImage(ctx context.Context) (built builtImage, err error) {
	built.licenses, err = image.ReadLicenses(r.Source)
	if err != nil {
		return built, err
	}
	built.programs = map[string][]byte{}
	for _, arch := range r.Architectures {
		if built.programs[arch], err = r.compile(ctx, "tombolo", "linux", arch); err != nil {
			return built, err
		}
	}
	if built.index, err = image.Assemble(built.programs, built.licenses, r.Stamp.Version, r.Stamp.Created); err != nil {
		return built, err
	}
	built.digest, err = built.index.Digest()
	return built, err
}
