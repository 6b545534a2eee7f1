// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package monitoring

import (
	"errors"
	"go/ast"
	"go/build"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const (
	repository = "../.."
	module     = "github.com/tombolo-dev/tombolo/"
)

// metric is a definition in the source code. A scrape cannot replace the source, because it omits every vector without samples.
type metric struct {
	name, kind, help string
	labels           []string
	// file is relative to the repository.
	file string
}

// sources finds metric definitions by evaluating the few kinds of expression that they use.
type sources struct {
	t     *testing.T
	files *token.FileSet
	info  *types.Info
	// declared maps a variable or constant to its initial value, and a function to its declaration as a literal.
	declared map[types.Object]ast.Expr
	loaded   map[string][]*ast.File
}

// arguments are the values of the string parameters of the helper functions that are being evaluated.
type arguments map[types.Object]string

func newSources(t *testing.T) *sources {
	return &sources{
		t:        t,
		files:    token.NewFileSet(),
		info:     &types.Info{Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{}},
		declared: map[types.Object]ast.Expr{},
		loaded:   map[string][]*ast.File{},
	}
}

// Import fails, because resolving the identifiers within a package needs no other package, and loading those is slow.
func (s *sources) Import(string) (*types.Package, error) { return nil, errors.ErrUnsupported }

// load parses the package in a directory of the repository, as it is built for Linux.
func (s *sources) load(dir string) []*ast.File {
	if files, ok := s.loaded[dir]; ok {
		return files
	}
	linux := build.Default
	linux.GOOS = "linux"
	pkg, err := linux.ImportDir(filepath.Join(repository, dir), 0)
	must(s.t, err)
	var files []*ast.File
	for _, name := range pkg.GoFiles {
		file, err := parser.ParseFile(s.files, filepath.Join(pkg.Dir, name), nil, parser.SkipObjectResolution)
		must(s.t, err)
		files = append(files, file)
	}
	_, _ = (&types.Config{Importer: s, Error: func(error) {}}).Check(dir, s.files, files, s.info) // the imports fail
	for _, file := range files {
		ast.Inspect(file, s.declare)
	}
	s.loaded[dir] = files
	return files
}

func (s *sources) declare(node ast.Node) bool {
	switch n := node.(type) {
	case *ast.FuncDecl:
		if n.Body != nil {
			s.declared[s.info.Defs[n.Name]] = &ast.FuncLit{Type: n.Type, Body: n.Body}
		}
	case *ast.ValueSpec:
		for i, value := range n.Values {
			s.declared[s.info.Defs[n.Names[i]]] = value
		}
	case *ast.AssignStmt:
		for i, value := range n.Rhs {
			if name, ok := n.Lhs[i].(*ast.Ident); ok {
				s.declared[s.info.Defs[name]] = value
			}
		}
	}
	delete(s.declared, nil) // an assignment that declares nothing
	return true
}

// resolve returns the expression that a name stands for. It returns any other expression unchanged.
func (s *sources) resolve(expr ast.Expr) ast.Expr {
	var object types.Object
	switch e := expr.(type) {
	case *ast.Ident:
		object = s.info.Uses[e]
	case *ast.SelectorExpr:
		object = s.imported(e)
	}
	if value, ok := s.declared[object]; ok {
		return value
	}
	return expr
}

// imported returns the constant of another package of this module that a selector names, or nil.
func (s *sources) imported(selector *ast.SelectorExpr) types.Object {
	name, _ := selector.X.(*ast.Ident)
	pkg, ok := s.info.Uses[name].(*types.PkgName)
	if !ok {
		return nil
	}
	dir, own := strings.CutPrefix(pkg.Imported().Path(), module)
	if !own {
		return nil
	}
	s.load(dir)
	for object := range s.declared {
		if object.Pkg().Path() == dir && object.Pkg().Scope().Lookup(selector.Sel.Name) == object {
			return object
		}
	}
	return nil
}

// text evaluates a string expression.
func (s *sources) text(expr ast.Expr, args arguments) (string, bool) {
	if name, ok := expr.(*ast.Ident); ok {
		if value, bound := args[s.info.Uses[name]]; bound {
			return value, true
		}
	}
	switch e := s.resolve(expr).(type) {
	case *ast.BasicLit:
		if e.Kind == token.STRING {
			return constant.StringVal(constant.MakeFromLiteral(e.Value, e.Kind, 0)), true
		}
	case *ast.BinaryExpr:
		left, leftOK := s.text(e.X, args)
		right, rightOK := s.text(e.Y, args)
		return left + right, leftOK && rightOK
	}
	return "", false
}

// labels evaluates label names: a slice, the keys of a map, nil, or a call of append or slices.Clone.
func (s *sources) labels(expr ast.Expr, args arguments) (names []string, ok bool) {
	if name, ok := s.text(expr, args); ok {
		return []string{name}, true
	}
	var parts []ast.Expr
	switch e := s.resolve(expr).(type) {
	case *ast.KeyValueExpr:
		parts = []ast.Expr{e.Key}
	case *ast.CompositeLit:
		parts = e.Elts
	case *ast.CallExpr:
		if !slices.Contains([]string{"append", "slices.Clone"}, types.ExprString(e.Fun)) {
			return nil, false
		}
		parts = e.Args
	default:
		return nil, types.ExprString(e) == "nil"
	}
	for _, part := range parts {
		more, ok := s.labels(part, args)
		if !ok {
			return nil, false
		}
		names = append(names, more...)
	}
	return names, true
}

// enter returns the body of the package's function that is called, with the string arguments that can be evaluated.
func (s *sources) enter(call *ast.CallExpr, outer arguments) (*ast.BlockStmt, arguments) {
	name, _ := call.Fun.(*ast.Ident)
	function, ok := s.declared[s.info.Uses[name]].(*ast.FuncLit)
	if !ok {
		return nil, nil
	}
	var parameters []*ast.Ident
	for _, field := range function.Type.Params.List {
		parameters = append(parameters, field.Names...)
	}
	args := arguments{}
	for i := range min(len(parameters), len(call.Args)) {
		if value, ok := s.text(call.Args[i], outer); ok {
			args[s.info.Defs[parameters[i]]] = value
		}
	}
	return function.Body, args
}

// options evaluates a literal such as prometheus.GaugeOpts{…}, or a conversion of one that a helper returns.
func (s *sources) options(expr ast.Expr, args arguments) (m metric, ok bool) {
	switch e := expr.(type) {
	case *ast.CallExpr:
		if body, inner := s.enter(e, args); body != nil {
			return s.options(body.List[len(body.List)-1].(*ast.ReturnStmt).Results[0], inner)
		}
		m, ok = s.options(e.Args[0], args)
		m.kind = kindOf(e.Fun)
	case *ast.CompositeLit:
		fields := map[string]ast.Expr{"ConstLabels": ast.NewIdent("nil")}
		for _, element := range e.Elts {
			field := element.(*ast.KeyValueExpr)
			fields[types.ExprString(field.Key)] = field.Value
		}
		m, ok = s.describe(args, fields["Name"], fields["Help"], fields["ConstLabels"])
		for _, prefix := range []string{"Subsystem", "Namespace"} {
			if value, set := fields[prefix]; set {
				text, known := s.text(value, args)
				m.name, ok = text+"_"+m.name, ok && known
			}
		}
		m.kind = kindOf(e.Type)
	}
	return m, ok
}

// describe evaluates a metric's name, help text and lists of labels.
func (s *sources) describe(args arguments, name, help ast.Expr, labels ...ast.Expr) (m metric, ok bool) {
	var nameOK, helpOK, labelsOK bool
	m.name, nameOK = s.text(name, args)
	m.help, helpOK = s.text(help, args)
	m.labels, labelsOK = s.labels(&ast.CompositeLit{Elts: labels}, args)
	return m, nameOK && helpOK && labelsOK
}

// kindOf returns "gauge" for prometheus.GaugeOpts and so on, and "" for any other expression.
func kindOf(expr ast.Expr) string {
	return map[string]string{
		"prometheus.CounterOpts": "counter", "prometheus.GaugeOpts": "gauge", "prometheus.HistogramOpts": "histogram", "prometheus.SummaryOpts": "summary",
	}[types.ExprString(expr)]
}

// definition reports whether a node defines a metric, and whether that metric can be evaluated with args.
func (s *sources) definition(node ast.Node, args arguments) (m metric, defines, ok bool) {
	if literal, is := node.(*ast.CompositeLit); is && literal.Type != nil && kindOf(literal.Type) != "" {
		m, ok = s.options(literal, args)
		return m, true, ok
	}
	call, is := node.(*ast.CallExpr)
	if !is {
		return m, false, false
	}
	switch function := types.ExprString(call.Fun); {
	case kindOf(call.Fun) != "":
		m, ok = s.options(call, args)
	case strings.Contains(function, ".New") && strings.HasSuffix(function, "Vec"):
		m, ok = s.options(call.Args[0], args)
		labels, known := s.labels(call.Args[1], args)
		m.labels, ok = append(m.labels, labels...), ok && known
	case function == "prometheus.NewDesc": // a descriptor has no type, so the naming convention decides
		m, ok = s.describe(args, call.Args[0], call.Args[1], call.Args[2:]...)
		m.kind = "gauge"
		if strings.HasSuffix(m.name, "_total") || m.name == "container_memory_failcnt" { // cAdvisor gives this counter no suffix
			m.kind = "counter"
		}
	default:
		return m, false, false
	}
	return m, true, ok
}

// metricsIn returns the metrics that a package defines. It fails the test for a definition that it cannot evaluate.
func (s *sources) metricsIn(dir string) []metric {
	found, evaluated := map[string]metric{}, map[ast.Node]bool{}
	var visit func(root ast.Node, file string, args arguments, callers []ast.Node)
	visit = func(root ast.Node, file string, args arguments, callers []ast.Node) {
		ast.Inspect(root, func(node ast.Node) bool {
			m, defines, ok := s.definition(node, args)
			if defines {
				evaluated[node] = evaluated[node] || ok
			}
			if ok {
				m.file = file
				found[file+" "+m.name] = m
			}
			if call, is := node.(*ast.CallExpr); is && !defines && !slices.Contains(callers, node) {
				if body, inner := s.enter(call, args); len(inner) > 0 {
					visit(body, file, inner, append(callers, node))
				}
			}
			return !defines
		})
	}
	for _, file := range s.load(dir) {
		visit(file, dir+"/"+filepath.Base(s.files.File(file.Pos()).Name()), nil, nil)
	}
	for node, ok := range evaluated {
		if !ok {
			s.t.Errorf("%s: the metric's name, help or labels cannot be evaluated; use string literals or constants", s.files.Position(node.Pos()))
		}
	}
	return slices.Collect(maps.Values(found))
}
