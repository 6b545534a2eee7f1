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

// fetch links the prebuilt versions of the parts and of the packaged programs, and returns the parts that must be built instead.
func fetch(ctx context.Context, f prebuilt.Fetcher, b *builder.Builder, parts []builder.Part, packaged []string) ([]builder.Part, error) {
	wanted := slices.Clone(packaged)
	for _, p := range parts {
		wanted = append(wanted, p.Name)
	}
	linked, unavailable, err := f.Fetch(ctx, prebuilt.Catalog(), wanted)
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
