// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/test/repo"
)

const (
	runningDocker = `case $1 in --version) echo Docker version 28.2.2;; version) echo arm64;; esac`
	stoppedDocker = `case $1 in --version) echo Docker version 28.2.2;; *) printf 'Cannot\nconnect\n' >&2; exit 1;; esac`
	runningPodman = `case $1 in --version) echo podman version 4.3.1;; info) echo amd64;; esac`
)

// tools maps the names of commands to shell scripts.
type tools map[string]string

// install makes the tools the only commands on the PATH.
func (all tools) install(t *testing.T) {
	t.Helper()
	dir := t.TempDir()
	for name, script := range all {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script+"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", dir)
	for _, name := range []string{providerVariable, "HTTPS_PROXY", "https_proxy"} {
		t.Setenv(name, "")
	}
}

func TestPreflightFailureIsOneSentence(t *testing.T) {
	for _, c := range []struct{ missing, variable, value, want string }{
		{missing: "kind", want: "kind is not on the PATH: install it from https://"},
		{missing: "kubectl", want: "kubectl is not on the PATH: install it from https://"},
		{missing: "helm", want: "helm is not on the PATH: install it from https://"},
		{missing: docker, want: "neither docker nor podman"},
		{want: "docker is stopped"},
		{variable: providerVariable, value: podman, want: "podman is not on the PATH"},
		{variable: providerVariable, value: "nerdctl", want: "must be docker or podman"},
		{variable: "HTTPS_PROXY", value: "http://user:secret@localhost:3128", want: "HTTPS_PROXY names a proxy on loopback"},
		{variable: "https_proxy", value: "127.0.0.1:7890", want: "https_proxy names a proxy on loopback"},
	} {
		t.Run(c.want, func(t *testing.T) {
			all := tools{"kind": "", "kubectl": "", "helm": "", docker: stoppedDocker}
			delete(all, c.missing)
			all.install(t)
			if c.variable != "" {
				t.Setenv(c.variable, c.value)
			}
			err := run(t.Context(), []string{"up"}, t.Output())
			if err == nil || !strings.Contains(err.Error(), c.want) || strings.ContainsAny(err.Error(), "\n@") {
				t.Errorf("got %v, want one line without credentials", err)
			}
		})
	}
}

func TestFindEngine(t *testing.T) {
	for name, c := range map[string]struct {
		tools    tools
		provider string
		want     engine
	}{
		"both engines":      {tools{docker: runningDocker, podman: runningPodman}, "", engine{docker, "arm64"}},
		"only podman":       {tools{podman: runningPodman}, "", engine{podman, "amd64"}},
		"podman as docker":  {tools{docker: runningPodman, podman: runningPodman}, "", engine{podman, "amd64"}},
		"the user's choice": {tools{docker: runningDocker, podman: runningPodman}, podman, engine{podman, "amd64"}},
	} {
		t.Run(name, func(t *testing.T) {
			c.tools.install(t)
			t.Setenv(providerVariable, c.provider)
			if got, err := findEngine(t.Context()); err != nil || got != c.want {
				t.Errorf("got %v, %v, want %v", got, err, c.want)
			}
		})
	}
}

func TestValuesAreThoseOfTheREADME(t *testing.T) {
	readme, err := os.ReadFile(repo.Path("README.md"))
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(readme), "--values "+readmeValues+"\n") {
		t.Errorf("the README does not install the chart with %s", readmeValues)
	}
}
