// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/spf13/pflag"

	"github.com/tombolo-dev/tombolo/internal/util/suggest"
)

// Sources are the sources of flag values other than the command line.
type Sources struct {
	// File is the config file, or nil if there is none.
	File *File
	// LookupEnv is os.LookupEnv or a replacement for it.
	LookupEnv func(string) (string, bool)
}

// Origins maps the name of each flag that was set from the environment or a config file to a description of that source.
type Origins map[string]string

// Apply sets the flags that are not on the command line from s, and returns all errors found in the sources.
func Apply(flags *pflag.FlagSet, s Sources) (Origins, []error) {
	origins := Origins{}
	entries, problems := s.File.match(flags)
	flags.VisitAll(func(f *pflag.Flag) {
		if f.Name == "help" || f.Name == "version" {
			return
		}
		set := f.Changed
		if value, ok := s.LookupEnv(EnvName(f.Name)); ok && !set {
			set = true
			if err := flags.Set(f.Name, value); err != nil {
				problems = append(problems, fmt.Errorf("environment variable %s (--%s): %s", EnvName(f.Name), f.Name, Remedy(f, value)))
			} else {
				origins[f.Name] = EnvName(f.Name)
			}
		}
		entry, ok := entries[f.Name]
		if !ok {
			return
		}
		value, err := flagText(f, entry.value)
		if err == nil && !set && (value != "" || f.Value.Type() != formMap) { // pflag rejects an empty map, which equals the default
			if flags.Set(f.Name, value) != nil {
				err = errors.New(Remedy(f, value))
			}
			origins[f.Name] = fmt.Sprintf("%s in %s, line %d", entry.key, s.File.path, entry.line)
		}
		if err != nil {
			delete(origins, f.Name)
			problems = append(problems, fmt.Errorf("%s, line %d: %s: %w", s.File.path, entry.line, entry.key, err))
		}
	})
	if len(problems) > 0 && s.File != nil {
		if cause := whitespaceError(s.File.path, s.File.data, flags); cause != nil {
			problems = append([]error{cause}, problems...)
		}
	}
	return origins, problems
}

// match maps flag names to the file's entries and returns an error for each unknown key, and for each second key of one flag.
func (f *File) match(flags *pflag.FlagSet) (map[string]entry, []error) {
	entries := map[string]entry{}
	if f == nil {
		return entries, nil
	}
	names := map[string]string{}
	var keys []string
	flags.VisitAll(func(flag *pflag.Flag) {
		for _, key := range Keys(flag) {
			names[key] = flag.Name
			keys = append(keys, key)
		}
	})
	found := problems{path: f.path}
	for _, e := range f.entries {
		name, known := names[e.key]
		first, twice := entries[name]
		switch {
		case !known:
			found.add(e.line, func() string { return f.unknownKey(e.key, keys) })
		case twice:
			found.add(e.line, func() string {
				return fmt.Sprintf("%s and %s in line %d are the same setting: remove one of them", e.key, first.key, first.line)
			})
		default:
			entries[name] = e
		}
	}
	return entries, found.list()
}

// unknownKey describes a key that is not one of keys, with a remedy.
func (f *File) unknownKey(key string, keys []string) string {
	problem := fmt.Sprintf("unknown key %s in a %s", display(key), display(f.kind))
	if near := suggest.Nearest(key, keys); near != "" {
		return fmt.Sprintf("%s; did you mean %s?", problem, near)
	}
	return problem + ": remove it"
}

// flagInText matches flag names in an error message.
var flagInText = regexp.MustCompile(`(?:^|[\s"(])--?([a-z][a-z0-9-]*)`)

// Explain appends to an error line the origin of each flag that it mentions and that was not set on the command line.
func (o Origins) Explain(line string) string {
	var notes []string
	seen := map[string]bool{}
	for _, match := range flagInText.FindAllStringSubmatch(line, -1) {
		name := match[1]
		if origin, ok := o[name]; ok && !seen[name] {
			seen[name] = true
			notes = append(notes, fmt.Sprintf("--%s comes from %s", name, origin))
		}
	}
	if len(notes) == 0 {
		return line
	}
	return line + " (" + strings.Join(notes, "; ") + ")"
}
