// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package images

import (
	"bufio"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// Version changes when the content of the images changes without a change to one of their binaries.
const Version = "3"

// A Set is a choice of images for a purpose.
type Set string

// The sets.
const (
	// MinimalSet are the images of Minimal, enough for the demo.
	MinimalSet Set = "minimal"
	// StandardSet are the images of Standard, enough for end-to-end tests.
	StandardSet Set = ""
	// ConformanceSet are the images of Conformance, among them all those of StandardSet.
	ConformanceSet Set = "conformance"
	// NetworkSet are the images of Network, which extend those of ConformanceSet.
	NetworkSet Set = "network"
	// ExtendedSet is NetworkSet with the further programs that the tests beyond conformance run.
	ExtendedSet Set = "extended"
)

// images returns the images of the set.
func (s Set) images(p Programs) ([]Image, error) {
	switch s {
	case MinimalSet:
		return Minimal(p), nil
	case ConformanceSet:
		return Conformance(p)
	case NetworkSet, ExtendedSet:
		return Network(p)
	default:
		return Standard(p), nil
	}
}

// Archive returns the path of an OCI archive with the images of a set, assembling it under the directory cache if it is missing. parts is
// the directory with pause and agnhost; busybox must be on the PATH, statically linked, and for the conformance images bash-static too.
func Archive(ctx context.Context, set Set, parts, cache string) (string, error) {
	programs, done, err := findPrograms(ctx, set, parts, cache)
	if err != nil {
		return "", err
	}
	defer done()
	key, err := programs.key()
	if err != nil {
		return "", err
	}
	return assemble(cache, key, func() ([]Image, error) { return set.images(programs) })
}

// assemble returns the path of the archive with this key, and writes it unless it exists.
func assemble(cache, key string, images func() ([]Image, error)) (string, error) {
	archive := filepath.Join(cache, "images", key+".tar")
	if _, err := os.Stat(archive); err == nil {
		return archive, nil
	}
	all, err := images()
	if err != nil {
		return "", err
	}
	// The atomic rename ensures that an existing archive is complete, whichever process wrote it.
	f, err := os.CreateTemp(filepath.Dir(archive), key+".*.part")
	if err != nil {
		return "", fmt.Errorf("assembling images: %w", err)
	}
	defer os.Remove(f.Name())
	defer f.Close()
	buffered := bufio.NewWriterSize(f, 1<<20)
	if err := Write(buffered, all...); err != nil {
		return "", err
	}
	if err := buffered.Flush(); err != nil {
		return "", fmt.Errorf("assembling images: %w", err)
	}
	if err := f.Close(); err != nil {
		return "", fmt.Errorf("assembling images: %w", err)
	}
	if err := os.Rename(f.Name(), archive); err != nil {
		return "", fmt.Errorf("assembling images: %w", err)
	}
	return archive, nil
}

// WriteFile writes the images as an OCI archive to a file.
func WriteFile(name string, all ...Image) error {
	file, err := os.Create(name)
	if err != nil {
		return err
	}
	return errors.Join(Write(file, all...), file.Close())
}

// findPrograms finds or builds the binaries of a set. done removes those that it built.
func findPrograms(ctx context.Context, set Set, parts, cache string) (p Programs, done func(), err error) {
	if err := os.MkdirAll(filepath.Join(cache, "images"), 0o755); err != nil {
		return p, nil, fmt.Errorf("assembling images: %w", err)
	}
	busybox, err := exec.LookPath("busybox")
	if err != nil {
		return p, nil, fmt.Errorf("finding busybox for the images: %w; install the package busybox-static", err)
	}
	out, err := exec.CommandContext(ctx, busybox, "--list-full").Output()
	if err != nil {
		return p, nil, fmt.Errorf("asking busybox for its applets: %w", err)
	}
	p = Programs{Busybox: busybox, Applets: strings.Fields(string(out))}
	if set == MinimalSet {
		return p, func() {}, nil
	}
	p.Parts = parts
	if set == StandardSet {
		return p, func() {}, nil
	}
	if set == NetworkSet || set == ExtendedSet {
		if p.Tools, err = findTools(ctx, set, parts); err != nil {
			return p, nil, err
		}
	}
	if p.Bash, err = exec.LookPath("bash-static"); err != nil {
		return p, nil, fmt.Errorf("finding bash for the images: %w; install the package bash-static", err)
	}
	dir, err := os.MkdirTemp(filepath.Join(cache, "images"), "userland.*")
	if err != nil {
		return p, nil, fmt.Errorf("building the userland of the images: %w", err)
	}
	p.Userland = filepath.Join(dir, "userland")
	build := exec.CommandContext(ctx, "go", "build", "-trimpath", "-buildvcs=false", "-ldflags=-s -w", "-o", p.Userland,
		"github.com/tombolo-dev/tombolo/test/images/userland")
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		os.RemoveAll(dir)
		return p, nil, fmt.Errorf("building the userland of the images: %w\n%s", err, out)
	}
	return p, func() { os.RemoveAll(dir) }, nil
}

// key is a hash of the binaries' content.
func (p Programs) key() (string, error) {
	h := sha256.New()
	fmt.Fprintln(h, Version, strings.Join(p.Applets, " "))
	names := []string{p.Busybox, p.Bash, p.Userland}
	if p.Parts != "" {
		names = append(names, filepath.Join(p.Parts, "pause"), filepath.Join(p.Parts, "agnhost"))
	}
	if len(p.Tools) > 0 {
		names = append(names, filepath.Join(p.Parts, "etcd"), filepath.Join(p.Parts, "sample-apiserver"))
	}
	for _, tool := range p.Tools {
		names = append(names, tool.Source)
	}
	return contentKey(h, names)
}

// contentKey adds the content of the files to h, and returns the shortened sum.
func contentKey(h hash.Hash, names []string) (string, error) {
	for _, name := range names {
		if name == "" {
			continue
		}
		f, err := os.Open(name)
		if err != nil {
			return "", fmt.Errorf("reading a binary for the images: %w", err)
		}
		_, err = io.Copy(h, f)
		f.Close()
		if err != nil {
			return "", fmt.Errorf("reading a binary for the images: %w", err)
		}
	}
	return hex.EncodeToString(h.Sum(nil))[:12], nil
}
