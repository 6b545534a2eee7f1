// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/tombolo-dev/tombolo/tools/internal/builder"
	"github.com/tombolo-dev/tombolo/tools/internal/prebuilt"
)

// The flags that select prebuilt programs. Each is also the suffix of its directory of links.
const (
	prebuiltMode = "-prebuilt"
	mixedMode    = "-mixed"
)

// prebuiltComponents returns the components that a mode takes from packages.
func prebuiltComponents(mode string) []prebuilt.Component {
	switch mode {
	case prebuiltMode:
		return prebuilt.Catalog()
	case mixedMode:
		return slices.DeleteFunc(prebuilt.Catalog(), func(c prebuilt.Component) bool { return slices.Contains(c.Programs, "containerd") })
	default:
		return nil
	}
}

// fetch links the prebuilt versions of the parts and of the packaged programs, and returns the parts that must be built instead.
func fetch(
	ctx context.Context, f prebuilt.Fetcher, components []prebuilt.Component, b *builder.Builder, parts []builder.Part, packaged []string,
) ([]builder.Part, error) {
	wanted := slices.Clone(packaged)
	for _, p := range parts {
		wanted = append(wanted, p.Name)
	}
	linked, unavailable, err := f.Fetch(ctx, components, wanted)
	if err != nil {
		return nil, err
	}
	needsBuild := func(program string) bool {
		_, err := b.Path(program)
		return err != nil
	}
	var fallbacks []prebuilt.Unavailable
	for _, u := range unavailable {
		if u.BuildMinutes == 0 {
			fmt.Fprintf(f.Out, "%s must come from the machine's PATH, because %s\n", strings.Join(u.Programs, ", "), u.Reason)
		} else if slices.ContainsFunc(u.Programs, needsBuild) {
			fallbacks = append(fallbacks, u)
		}
	}
	if len(fallbacks) > 0 {
		fmt.Fprintln(f.Out, prebuilt.FallbackNotice(fallbacks))
	}
	return slices.DeleteFunc(parts, func(p builder.Part) bool { return slices.Contains(linked, p.Name) }), nil
}
