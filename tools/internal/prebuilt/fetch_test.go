// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package prebuilt

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/tools/internal/builder"
)

// createEtcd is a fake of "conda create --yes --prefix DIR ...". Its etcd contains the arguments.
const createEtcd = `/bin/mkdir "$4" "$4/bin" && echo "$*" >"$4/bin/etcd"`

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// onlyTool makes a shell script the only command on the PATH.
func onlyTool(t *testing.T, name, script string) {
	t.Helper()
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script+"\n"), 0o755))
	t.Setenv("PATH", dir)
}

func newFetcher(t *testing.T) Fetcher {
	t.Helper()
	cache := t.TempDir()
	must(t, os.Mkdir(filepath.Join(cache, "prebuilt"), 0o755))
	return Fetcher{Cache: cache, Bin: filepath.Join(cache, "bin"), Out: io.Discard}
}

// requireEtcd fetches etcd from the sources, and returns the content of the linked file.
func requireEtcd(t *testing.T, f Fetcher, sources ...source) string {
	t.Helper()
	components := []Component{{Programs: []string{"etcd"}, sources: sources}, {Programs: []string{"unwanted"}}}
	linked, unavailable, err := f.Fetch(t.Context(), components, []string{"etcd"})
	must(t, err)
	if len(unavailable) > 0 || !slices.Equal(linked, []string{"etcd"}) {
		t.Fatalf("Fetch linked %v, and reported %v as unavailable", linked, unavailable)
	}
	content, err := os.ReadFile(filepath.Join(f.Bin, "etcd"))
	must(t, err)
	return string(content)
}

func TestFetchRequestsThePinnedVersionFromCondaForge(t *testing.T) {
	for _, tool := range []string{"micromamba", "mamba", "conda"} {
		onlyTool(t, tool, createEtcd)
		f := newFetcher(t)
		for _, version := range []string{"1.0", "2.0"} {
			got := requireEtcd(t, f, conda("bin", version, "etcd"))
			if !strings.Contains(got, "--override-channels --channel conda-forge etcd=="+version) {
				t.Errorf("%s got the arguments %s", tool, got)
			}
		}
	}
}

func TestFetchUsesTheCacheWithoutTheTool(t *testing.T) {
	f := newFetcher(t)
	onlyTool(t, "conda", createEtcd)
	requireEtcd(t, f, conda("bin", "1.0", "etcd"))
	t.Setenv("PATH", "")
	requireEtcd(t, f, conda("bin", "1.0", "etcd"))
}

func TestFetchTriesTheNextSource(t *testing.T) {
	onlyTool(t, "conda", createEtcd)
	got := requireEtcd(t, newFetcher(t), deb("bin", "etcd", "1."), conda("sbin", "2.0", "etcd"), conda("bin", "3.0", "etcd"))
	if !strings.Contains(got, "etcd==3.0") {
		t.Errorf("the link leads to the result of %s", got)
	}
}

func TestFetchLinksASecondVersionUnderItsAlias(t *testing.T) {
	onlyTool(t, "conda", createEtcd)
	f := newFetcher(t)
	requireEtcd(t, f, conda("bin", "3.0", "etcd"))
	older := Component{Programs: []string{"etcd2"}, sources: []source{conda("bin", "2.0", "etcd").withAlias("etcd", "etcd2")}}
	_, _, err := f.Fetch(t.Context(), []Component{older}, older.Programs)
	must(t, err)
	for program, want := range map[string]string{"etcd": "etcd==3.0", "etcd2": "etcd==2.0"} {
		got, err := os.ReadFile(filepath.Join(f.Bin, program))
		must(t, err)
		if !strings.Contains(string(got), want) {
			t.Errorf("the link %s leads to the result of %s", program, got)
		}
	}
}

func TestFetchDiscardsAPartialPackage(t *testing.T) {
	f := newFetcher(t)
	onlyTool(t, "conda", createEtcd+"; exit 1")
	linked, unavailable, err := f.Fetch(t.Context(), Catalog(), []string{"etcd"})
	must(t, err)
	if len(linked) > 0 || len(unavailable) != 1 || !strings.Contains(unavailable[0].Reason, filepath.Join(f.Cache, "logs")) {
		t.Fatalf("Fetch linked %v, and reported %v as unavailable", linked, unavailable)
	}
	onlyTool(t, "conda", createEtcd)
	requireEtcd(t, f, unavailable[0].sources...)
}

func TestFetchDoesNotFallBackAfterAnInterrupt(t *testing.T) {
	onlyTool(t, "conda", createEtcd)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, _, err := newFetcher(t).Fetch(ctx, Catalog(), []string{"etcd"}); !errors.Is(err, context.Canceled) {
		t.Errorf("Fetch returned %v", err)
	}
}

func TestFallbackNoticeStatesTheReasonAndTheDuration(t *testing.T) {
	t.Setenv("PATH", "")
	_, unavailable, err := newFetcher(t).Fetch(t.Context(), Catalog(), []string{"etcd", "coredns"})
	must(t, err)
	const want = "building etcd, coredns from source, which takes about 2 min on 2 CPUs, because the PATH has no micromamba or mamba or conda"
	if got := FallbackNotice(unavailable); got != want {
		t.Errorf("the notice is %q", got)
	}
}

func TestCatalogHasEveryPartOfTheDemo(t *testing.T) {
	var programs []string
	for _, c := range Catalog() {
		programs = append(programs, c.Programs...)
		_, _, err := builder.Select(c.Programs)
		if buildable := err == nil; buildable != (c.BuildMinutes > 0) {
			t.Errorf("%v have an estimate of %d minutes, but selecting them returned %v", c.Programs, c.BuildMinutes, err)
		}
	}
	parts, _, err := builder.Select([]string{"demo"})
	must(t, err)
	for _, p := range parts {
		if !slices.Contains(programs, p.Name) {
			t.Errorf("the demo compiles %s", p.Name)
		}
	}
}
