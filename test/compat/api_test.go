// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build compat

package compat

import (
	"cmp"
	"go/ast"
	"go/token"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const module = "github.com/tombolo-dev/tombolo"

var (
	changedName    = regexp.MustCompile(`^- \./([\w/-]+)\.(?:\(\*)?(\w+)`)
	removedPackage = regexp.MustCompile(`^- package ` + regexp.QuoteMeta(module) + `/([\w/-]+): removed`)
	typeChange     = regexp.MustCompile(`: changed from (.*) to (.*)\n`)
	qualifiedName  = regexp.MustCompile(regexp.QuoteMeta(module) + `/[\w/]+\.\w+`)
)

// documentedNames has, by package, the names that the released provider/embedded/doc.go shows, and the types of their options. A type
// includes its fields and methods.
var documentedNames = map[string][]string{
	"provider/embedded": {"New", "Node"},
	"provider": {
		"Run", "NewEmbedded", "Embedded", "Options", "CSIPolicy", "Health", "HostUpgrades", "Images", "Network", "Offline", "StaticPods",
	},
	"provider/hostconn":   {"Options", "Join", "SSH"},
	"provider/kubeletapi": {"DebugOptions", "TLSOptions"},
	"link":                {"Files"},
	"lifecycle/evict":     {"DefaultPolicy", "Policy", "Threshold", "Amount", "Signal"},
}

func TestGoAPI(t *testing.T) {
	old, exported := releasedTree(t), filepath.Join(t.TempDir(), "released.api")
	mustRun(t, old, "apidiff", "-m", "-w", exported, module)
	aliases := typeAliases(t)
	for change := range strings.Lines(mustRun(t, currentTree, "apidiff", "-m", "-incompatible", exported, module)) {
		if isDocumented(change) && !onlyRenamesTypes(change, aliases) {
			t.Errorf("incompatible change of a name that the last release documents: %s", change)
		}
	}
}

// isDocumented reports whether a line of apidiff is about one of documentedNames, or about the removal of its package.
func isDocumented(change string) bool {
	if m := changedName.FindStringSubmatch(change); m != nil {
		return slices.Contains(documentedNames[m[1]], m[2])
	}
	if m := removedPackage.FindStringSubmatch(change); m != nil {
		return documentedNames[m[1]] != nil
	}
	return true // a line in an unknown format must not hide a break
}

func TestOnlyDocumentedNamesAreCompared(t *testing.T) {
	for change, want := range map[string]bool{
		"- ./provider.Options.MaxPods: removed":            true,
		"- ./provider.(*Embedded).Wait: removed":           true,
		"- ./provider/embedded.New: removed":               true,
		"- package " + module + "/link: removed":           true,
		"a new format":                                     true,
		"- ./provider.Provider: removed":                   false,
		"- ./link.Options.Clock: removed":                  false,
		"- ./lifecycle/podrules.Run: removed":              false,
		"- package " + module + "/lifecycle/pleg: removed": false,
	} {
		if got := isDocumented(change); got != want {
			t.Errorf("isDocumented(%q) = %t, want %t", change, got, want)
		}
	}
}

// onlyRenamesTypes reports whether the old and the new type in a change are identical once aliases are resolved. apidiff resolves an
// alias only in the package that declares it, and reports its uses in other packages as changes.
func onlyRenamesTypes(change string, aliases map[string]string) bool {
	m := typeChange.FindStringSubmatch(change)
	return m != nil && m[1] != m[2] && m[2] == qualifiedName.ReplaceAllStringFunc(m[1], func(name string) string {
		return cmp.Or(aliases[name], name)
	})
}

// typeAliases maps the qualified name of each alias in the working tree to its target in the same package.
func typeAliases(t *testing.T) map[string]string {
	t.Helper()
	aliases := map[string]string{}
	for name, file := range productFiles(t, currentTree) {
		prefix := path.Join(module, path.Dir(name)) + "."
		for node := range ast.Preorder(file) {
			if spec, ok := node.(*ast.TypeSpec); ok && spec.Assign != token.NoPos {
				if target, ok := spec.Type.(*ast.Ident); ok {
					aliases[prefix+spec.Name.Name] = prefix + target.Name
				}
			}
		}
	}
	return aliases
}

func TestProtocol(t *testing.T) {
	// buf compares module by module, so it skips imports. The release may have fewer modules than the current tree, and in other directories.
	old := releasedTree(t)
	released, current := protoModules(t, old), protoModules(t, currentTree)
	if len(released) == 0 {
		t.Fatal("the release has no buf module")
	}
	for file, dir := range released {
		if current[file] == "" {
			t.Errorf("the released protocol %s is missing", file)
			continue
		}
		mustRun(t, currentTree, "buf", "breaking", current[file], "--exclude-imports", "--against", filepath.Join(old, dir))
	}
}

// protoModules maps the name of each .proto file in a tree to the directory of its buf module.
func protoModules(t *testing.T, tree string) map[string]string {
	t.Helper()
	modules := map[string]string{}
	for file := range strings.FieldsSeq(mustRun(t, tree, "buf", "ls-files")) {
		modules[path.Base(file)] = path.Dir(file)
	}
	return modules
}
