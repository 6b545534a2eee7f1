// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/pflag"
)

// values holds one flag of every type.
type values struct {
	Name     string
	Secret   []string
	Port     int
	Limit    int64
	Sudo     bool
	Validity time.Duration
	Labels   map[string]string
}

func (v *values) flags() *pflag.FlagSet {
	fs := pflag.NewFlagSet("test", pflag.ContinueOnError)
	fs.StringVar(&v.Name, "name", "", "name of it")
	fs.StringSliceVar(&v.Secret, "url-header", []string{"a"}, "headers")
	fs.Lookup("url-header").Annotations = map[string][]string{PairSeparator: {":"}}
	fs.IntVar(&v.Port, "port", 10250, "port")
	fs.Int64Var(&v.Limit, "limit", -1, "limit")
	fs.BoolVar(&v.Sudo, "sudo", true, "whether")
	fs.DurationVar(&v.Validity, "validity", time.Hour, "how long")
	fs.StringToStringVar(&v.Labels, "node-labels", nil, "labels")
	fs.String("config", "", "file")
	fs.Bool("help", false, "help")
	return fs
}

const head = "apiVersion: tombolo.dev/v1alpha1\nkind: TestConfig\n"

// apply applies a file, an environment and a command line.
func apply(t *testing.T, file string, env map[string]string, args ...string) (values, Origins, error) {
	t.Helper()
	var v values
	fs := v.flags()
	if err := fs.Parse(args); err != nil {
		t.Fatal(err)
	}
	f, err := Parse("x.yaml", []byte(file))
	if err != nil {
		t.Fatal(err)
	}
	origins, problems := Apply(fs, Sources{File: f, LookupEnv: func(name string) (string, bool) {
		value, ok := env[name]
		return value, ok
	}})
	return v, origins, errors.Join(problems...)
}

func TestApplyPrecedence(t *testing.T) {
	file := head + "name: file\nport: 1\nlimit: 2\nurlHeader: [b, 'c, d']\nnodeLabels: {k: v, l: \"1\"}\nvalidity: 2h\n"
	got, origins, err := apply(t, file, map[string]string{"TOMBOLO_NAME": "env", "TOMBOLO_PORT": "3", "TOMBOLO_HELP": "true"}, "--name=flag")
	if err != nil {
		t.Fatal(err)
	}
	want := values{
		Name: "flag", Port: 3, Limit: 2, Secret: []string{"b", "c, d"}, Sudo: true, Validity: 2 * time.Hour,
		Labels: map[string]string{"k": "v", "l": "1"},
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
	wantOrigins := Origins{
		"port": "TOMBOLO_PORT", "limit": "limit in x.yaml, line 5", "url-header": "urlHeader in x.yaml, line 6",
		"node-labels": "nodeLabels in x.yaml, line 7", "validity": "validity in x.yaml, line 8",
	}
	if d := cmp.Diff(wantOrigins, origins); d != "" {
		t.Errorf("origins (-want +got):\n%s", d)
	}
}

func TestApplyAcceptsMapForPairList(t *testing.T) {
	got, _, err := apply(t, head+"urlHeader: {a: b, c: d}\n", nil)
	if d := cmp.Diff([]string{"a:b", "c:d"}, got.Secret); err != nil || d != "" {
		t.Errorf("error %v, list (-want +got):\n%s", err, d)
	}
}

func TestApplyListsAndMapsReplaceDefaults(t *testing.T) {
	got, _, err := apply(t, head+"urlHeader: []\nnodeLabels: {}\n", nil)
	if err != nil || len(got.Secret) != 0 || len(got.Labels) != 0 {
		t.Errorf("%+v, %v", got, err)
	}
	got, _, err = apply(t, head+"urlHeader: &a ['q\"uoted', x]\n", nil)
	if d := cmp.Diff([]string{`q"uoted`, "x"}, got.Secret); err != nil || d != "" {
		t.Errorf("%v %s", err, d)
	}
}

func TestApplyErrorsIncludeLineNumbers(t *testing.T) {
	file := head + `nam: x
port: "8"
limit: 9999999999999999999
sudo: perhaps
validity: 3
urlHeader: s3cret
nodeLabels: {a: 1}
other: 1
host-name: x
`
	_, origins, err := apply(t, file, map[string]string{"TOMBOLO_SUDO": "maybe"})
	want := []string{
		"x.yaml, line 3: unknown key nam in a TestConfig; did you mean name?",
		"x.yaml, line 10: unknown key other in a TestConfig: remove it",
		"x.yaml, line 11: unknown key host-name in a TestConfig: remove it",
		"x.yaml, line 5: limit: \"9999999999999999999\": must be an integer",
		"x.yaml, line 9: nodeLabels: line 9: must be a map of strings to strings; quote values that YAML would parse as another type",
		"x.yaml, line 4: port: must be an integer, without quotes",
		"environment variable TOMBOLO_SUDO (--sudo): \"maybe\": must be true or false",
		"x.yaml, line 6: sudo: must be true or false",
		"x.yaml, line 8: urlHeader: must be a list of strings, e.g. [a, b]",
		"x.yaml, line 7: validity: must be a duration, e.g. 90s or 24h",
	}
	if d := cmp.Diff(want, strings.Split(err.Error(), "\n")); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
	if len(origins) > 0 {
		t.Errorf("origins of values that were not taken: %v", origins)
	}
	if strings.Contains(err.Error(), "s3cret") {
		t.Error("a value that may be secret is repeated")
	}
}

func TestParseRejectsInvalidFiles(t *testing.T) {
	for name, tc := range map[string]struct{ file, want string }{
		"nothing":       {"", `x.yaml, line 1: unknown apiVersion "": must be tombolo.dev/v1alpha1`},
		"version":       {"kind: A\napiVersion: v2\n", `x.yaml, line 2: unknown apiVersion "v2"`},
		"twice":         {head + "port: 1\nport: 2\n", "x.yaml, line 4: duplicate key port, already set in line 3"},
		"two documents": {head + "---\n" + head, "more than one YAML document"},
		"a list":        {"- a\n", "line 1: expected a mapping of key: value pairs"},
		"no YAML":       {"a: [", "x.yaml: yaml: "},
		"merge":         {head + "<<: {port: 1}\n", "x.yaml, line 3: expected a key and its value"},
		"null":          {"~\n", "apiVersion"},
	} {
		t.Run(name, func(t *testing.T) {
			if _, err := Parse("x.yaml", []byte(tc.file)); err == nil || !strings.Contains(err.Error(), tc.want) {
				t.Errorf("error = %v, want %q", err, tc.want)
			}
		})
	}
}

func TestReadRejectsLargeFiles(t *testing.T) {
	path := filepath.Join(t.TempDir(), "x.yaml")
	if err := os.WriteFile(path, []byte(head+"#"+strings.Repeat("x", maxFileBytes)), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Read(path); err == nil || !strings.Contains(err.Error(), "the limit for a config file") {
		t.Error(err)
	}
	if _, err := Read(path + "-missing"); !errors.Is(err, os.ErrNotExist) {
		t.Error(err)
	}
}

func TestExplainAddsOrigin(t *testing.T) {
	o := Origins{"port": "TOMBOLO_PORT", "v": "v in x.yaml, line 3", "host": "host in x.yaml, line 4"}
	for line, want := range map[string]string{
		"--port 0: give a port": "--port 0: give a port (--port comes from TOMBOLO_PORT)",
		"--v -1: no":            "--v -1: no (--v comes from v in x.yaml, line 3)",
		"--ports 0":             "--ports 0",
		"--name is for --host, and --port is not": "--name is for --host, and --port is not (--host comes from host in x.yaml, line 4; --port comes from TOMBOLO_PORT)",
		"--port or --port":                        "--port or --port (--port comes from TOMBOLO_PORT)",
	} {
		if got := o.Explain(line); got != want {
			t.Errorf("%q: %q, want %q", line, got, want)
		}
	}
	if got := Origins(nil).Explain("--port"); got != "--port" {
		t.Error(got)
	}
}

func TestDefaultsRoundTrip(t *testing.T) {
	var v, w values
	fs := v.flags()
	text, err := Defaults("TestConfig", fs)
	if err != nil {
		t.Fatal(err)
	}
	file, err := Parse("x.yaml", []byte(text))
	if err != nil {
		t.Fatalf("%v in:\n%s", err, text)
	}
	if _, problems := Apply(w.flags(), Sources{File: file, LookupEnv: func(string) (string, bool) { return "", false }}); len(problems) > 0 {
		t.Fatalf("%v in:\n%s", problems, text)
	}
	w2 := values{}
	w2.flags()
	if d := cmp.Diff(w2, w); d != "" {
		t.Errorf("(-defaults +file):\n%s", d)
	}
	for _, key := range []string{"name", "urlHeader", "port", "limit", "sudo", "validity", "nodeLabels"} {
		if !strings.Contains(text, "\n"+key+":") {
			t.Errorf("%s is not in:\n%s", key, text)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, seed := range []string{"", head, head + "port: 1\n", head + "urlHeader: [a, {b: c}]\nnodeLabels: {a: *x}\n", head + "a: &x [*x]\n", "{\"apiVersion\": 1}", "? [a]\n: b\n"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		file, err := Parse("x.yaml", data)
		if err != nil {
			return
		}
		var v values
		fs := v.flags()
		origins, _ := Apply(fs, Sources{File: file, LookupEnv: func(string) (string, bool) { return "", false }})
		for name := range origins {
			if !fs.Changed(name) {
				t.Errorf("--%s has an origin and was not set", name)
			}
		}
	})
}

func TestErrorCountIsBounded(t *testing.T) {
	var unknown strings.Builder
	for i := range 90000 {
		fmt.Fprintf(&unknown, "k%d: 1\n", i)
	}
	_, _, unknownErr := apply(t, head+unknown.String(), nil)
	_, duplicateErr := Parse("x.yaml", []byte(head+strings.Repeat("k: 1\n", 1021)))
	for last, err := range map[string]error{"x.yaml: 89980 more problems are not shown": unknownErr, "x.yaml: 1000 more problems are not shown": duplicateErr} {
		if lines := strings.Split(err.Error(), "\n"); len(lines) != maxProblems+1 || lines[maxProblems] != last {
			t.Errorf("%d lines, ending with %q; want the first %d problems and %q", len(lines), lines[len(lines)-1], maxProblems, last)
		}
	}
}

func TestKeysInErrorsAreEscapedAndShort(t *testing.T) {
	const key = `"a\nb\e[2J": 1` + "\n"
	_, _, unknown := apply(t, head+key, nil)
	_, duplicate := Parse("x.yaml", []byte(head+key+key))
	_, _, long := apply(t, head+`? "a\nb\e[2J`+strings.Repeat("k", 500000)+"\"\n: 1\n", nil)
	for _, err := range []error{unknown, duplicate, long} {
		if text := err.Error(); !strings.Contains(text, `key a\nb\x1b[2J`) || len(text) > 500 {
			t.Errorf("error %.600q, want a short one with the escaped key", text)
		}
	}
}

func TestAliasesCannotExpandBeyondTheSizeLimit(t *testing.T) {
	_, _, err := apply(t, head+"name: &a "+strings.Repeat("x", 1<<16)+"\nurlHeader: ["+strings.Repeat("*a,", 20)+"]\n", nil)
	if err == nil || !strings.Contains(err.Error(), "urlHeader: with its aliases expanded, the value is larger than 1 MiB") {
		t.Errorf("error %v, want one that names the limit", err)
	}
}
