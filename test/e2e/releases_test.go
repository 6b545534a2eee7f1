// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/tombolo-dev/tombolo/test/prereq"
	"github.com/tombolo-dev/tombolo/test/released"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

var (
	lastRelease = released.Last().Version
	// releaseBuilds has, by version, a function that builds the release once for all tests.
	releaseBuilds = newReleaseBuilds()
)

func newReleaseBuilds() map[string]func() (string, error) {
	builds := map[string]func() (string, error){}
	for _, release := range released.All() {
		builds[release.Version] = sync.OnceValues(func() (string, error) {
			ctx, cancel := context.WithTimeout(context.Background(), setUpTimeout)
			defer cancel()
			cache, err := testbed.CacheDir()
			if err != nil {
				return "", err
			}
			return released.Build(ctx, ".", release.Commit, cache)
		})
	}
	return builds
}

// requireRelease returns the binary of a release. Only long tests may use another than lastRelease, so that CI builds only one.
func requireRelease(t *testing.T, version string) string {
	t.Helper()
	build, ok := releaseBuilds[version]
	if !ok {
		t.Fatalf("package released has no version %q", version)
	}
	binary, err := build()
	if errors.Is(err, released.ErrNoHistory) {
		prereq.Missing(t, err)
	}
	must(t, err)
	return binary
}

// earlierReleases returns the versions from first up to, but not including, lastRelease.
func earlierReleases(first string) []string {
	var versions []string
	for _, release := range released.All() {
		versions = append(versions, release.Version)
	}
	return versions[slices.Index(versions, first) : len(versions)-1]
}

// forEachRelease runs test in a parallel subtest for each version. The test gets a prefix for the names of its sites, such as "v04-",
// and the binary of the release.
func forEachRelease(t *testing.T, versions []string, test func(t *testing.T, sitePrefix, old string)) {
	t.Helper()
	for _, version := range versions {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			test(t, "v"+strings.ReplaceAll(version, ".", "")+"-", requireRelease(t, version))
		})
	}
}
