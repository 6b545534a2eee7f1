// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package stored

import (
	"maps"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/tombolo-dev/tombolo/test/released"
)

// A Fixture is the snapshot of one release in one test. Its methods stop the test if the snapshot lacks what they look for.
type Fixture struct {
	*testing.T
	released.Release
	Snapshot
}

// Each runs a subtest with a scenario's snapshot for the release first, and for each later one.
func Each(t *testing.T, scenario, first string, test func(f *Fixture)) {
	t.Helper()
	for _, release := range released.All() {
		if !release.Since(first) {
			continue
		}
		t.Run(release.Version, func(t *testing.T) {
			f := &Fixture{T: t, Release: release}
			text, err := os.ReadFile(Path(release.Version, scenario))
			if err != nil {
				t.Fatalf("%v: capture it as package stored describes", err)
			}
			f.Must(yaml.UnmarshalStrict(text, &f.Snapshot))
			test(f)
		})
	}
}

// Must stops the test if err is not nil.
func (f *Fixture) Must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

// Glob returns the sorted names of the files that match a pattern of [path.Match].
func (f *Fixture) Glob(pattern string) (names []string) {
	f.Helper()
	for _, name := range slices.Sorted(maps.Keys(f.Files)) {
		matches, err := path.Match(pattern, name)
		f.Must(err)
		if matches {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		f.Fatalf("the snapshot has no file %s", pattern)
	}
	return names
}

// Read returns the content of the only file that matches a pattern.
func (f *Fixture) Read(pattern string) []byte {
	f.Helper()
	names := f.Glob(pattern)
	if len(names) > 1 {
		f.Fatalf("the snapshot has the files %q, want one", names)
	}
	return f.Files[names[0]].Content()
}

// Unpack writes a directory of the snapshot, which may be ".", to a temporary directory, and returns that. An absolute link to a file
// beside it keeps that target.
func (f *Fixture) Unpack(dir string) string {
	f.Helper()
	to := f.TempDir()
	for name, file := range f.Files {
		relative, ok := strings.CutPrefix(name, strings.TrimPrefix(dir+"/", "./"))
		if !ok {
			continue
		}
		if _, beside := f.Files[path.Join(path.Dir(name), path.Base(file.Link))]; beside && path.IsAbs(file.Link) {
			file.Link = path.Base(file.Link)
		}
		f.Must(file.writeTo(filepath.Join(to, relative)))
	}
	return to
}

// OpenRoot is Unpack for a reader that takes an [os.Root].
func (f *Fixture) OpenRoot(dir string) *os.Root {
	f.Helper()
	root, err := os.OpenRoot(f.Unpack(dir))
	f.Must(err)
	f.Cleanup(func() { f.Must(root.Close()) })
	return root
}

func (f File) writeTo(name string) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		return err
	}
	switch {
	case f.Dir:
		return os.Mkdir(name, f.Perm)
	case f.Link != "":
		return os.Symlink(f.Link, name)
	}
	return os.WriteFile(name, f.Content(), f.Perm)
}

// Objects returns the API objects of a kind whose names have a prefix, in the order of their capture.
func Objects[T any](f *Fixture, prefix string) (found []*T) {
	f.Helper()
	kind := reflect.TypeFor[T]().Name()
	for _, object := range f.Objects {
		if object.GetKind() == kind && strings.HasPrefix(object.GetName(), prefix) {
			typed := new(T)
			f.Must(runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, typed))
			found = append(found, typed)
		}
	}
	if len(found) == 0 {
		f.Fatalf("the snapshot has no %s %s", kind, prefix)
	}
	return found
}

// Object returns the first of [Objects].
func Object[T any](f *Fixture, prefix string) *T {
	f.Helper()
	return Objects[T](f, prefix)[0]
}
