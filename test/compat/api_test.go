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
	"strings"
	"testing"
)

const module = "github.com/tombolo-dev/tombolo"

var (
	typeChange    = regexp.MustCompile(`: changed from (.*) to (.*)\n`)
	qualifiedName = regexp.MustCompile(regexp.QuoteMeta(module) + `/[\w/]+\.\w+`)
)

func TestGoAPI(t *testing.T) {
	exported := filepath.Join(t.TempDir(), "released.api")
	mustRun(t, releasedTree(t), "apidiff", "-m", "-w", exported, module)
	aliases := typeAliases(t)
	// apidiff ignores internal packages itself, and tools is a separate module.
	for change := range strings.Lines(mustRun(t, currentTree, "apidiff", "-m", "-incompatible", exported, module)) {
		inTests := strings.HasPrefix(change, "- ./test/") || strings.HasPrefix(change, "- package "+module+"/test/")
		if !inTests && !onlyRenamesTypes(change, aliases) {
			t.Errorf("incompatible change; keep the old name in deprecated.go: %s", change)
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
	// buf compares module by module, and the release may have fewer modules than the current tree.
	modules := mustRun(t, releasedTree(t), "buf", "config", "ls-modules")
	if len(strings.Fields(modules)) == 0 {
		t.Fatal("the release has no buf module")
	}
	for dir := range strings.FieldsSeq(modules) {
		mustRun(t, currentTree, "buf", "breaking", dir, "--against", filepath.Join(releasedTree(t), dir))
	}
}
