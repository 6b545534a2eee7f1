// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package prebuilt

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tombolo-dev/tombolo/tools/internal/cachedir"
)

// A Fetcher provides prebuilt programs.
type Fetcher struct {
	// Cache is the cache directory, and Bin the directory that receives a link to each program.
	Cache, Bin string
	// Out receives progress lines.
	Out io.Writer
}

// Unavailable is a component that no package provides on this machine.
type Unavailable struct {
	Component
	Reason string
}

// Fetch provides the components that have one of the wanted programs. It returns the programs that it has linked.
func (f Fetcher) Fetch(ctx context.Context, components []Component, wanted []string) (linked []string, unavailable []Unavailable, err error) {
	isWanted := func(program string) bool { return slices.Contains(wanted, program) }
	for _, c := range components {
		if !slices.ContainsFunc(c.Programs, isWanted) {
			continue
		}
		dir, err := f.locate(ctx, c)
		if ctx.Err() != nil {
			return nil, nil, ctx.Err()
		}
		if err != nil {
			unavailable = append(unavailable, Unavailable{Component: c, Reason: err.Error()})
			continue
		}
		for _, program := range c.Programs {
			if err := cachedir.Link(f.Bin, filepath.Join(dir, program)); err != nil {
				return nil, nil, err
			}
		}
		linked = append(linked, c.Programs...)
	}
	return linked, unavailable, nil
}

// locate returns the directory of the component's programs in the first source that has them.
func (f Fetcher) locate(ctx context.Context, c Component) (string, error) {
	var reasons []string
	for _, s := range c.sources {
		root := filepath.Join(f.Cache, "prebuilt", s.name)
		dir := filepath.Join(root, s.dir)
		err := f.unpackOnce(ctx, s, root)
		if err == nil {
			err = s.requirePrograms(dir, c.Programs)
		}
		if err == nil {
			return dir, nil
		}
		reasons = append(reasons, err.Error())
	}
	return "", errors.New(strings.Join(slices.Compact(reasons), ", and "))
}

// unpackOnce unpacks a source into root unless the cache has it. A stamp marks a complete root, because conda writes the root's path into
// the programs, which rules out a rename.
func (f Fetcher) unpackOnce(ctx context.Context, s source, root string) error {
	unlock, err := cachedir.Lock(ctx, f.Cache, s.name, f.Out)
	if err != nil {
		return err
	}
	defer unlock()
	stamp := filepath.Join(root, ".complete")
	if _, err := os.Stat(stamp); err == nil {
		return nil
	}
	tool, err := s.findTool()
	if err != nil {
		return err
	}
	if err := os.RemoveAll(root); err != nil {
		return err
	}
	log, err := cachedir.CreateLog(f.Cache, s.name)
	if err != nil {
		return err
	}
	defer log.Close()
	fmt.Fprintf(f.Out, "fetching %s with %s\n", s.name, tool)
	if err := s.unpack(ctx, tool, root, log); err != nil {
		return fmt.Errorf("%s failed to fetch %s (%w; see %s)", tool, s.name, err, log.Name())
	}
	return os.WriteFile(stamp, nil, 0o644)
}

// FallbackNotice returns one line that states which programs are built from source, for how long and why.
func FallbackNotice(unavailable []Unavailable) string {
	var programs, reasons []string
	minutes := 0
	for _, u := range unavailable {
		programs = append(programs, u.Programs...)
		minutes += u.BuildMinutes
		if !slices.Contains(reasons, u.Reason) {
			reasons = append(reasons, u.Reason)
		}
	}
	return fmt.Sprintf("building %s from source, which takes about %d min on 2 CPUs, because %s",
		strings.Join(programs, ", "), minutes, strings.Join(reasons, "; "))
}
