// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"
)

const (
	docker = "docker"
	podman = "podman"

	providerVariable = "KIND_EXPERIMENTAL_PROVIDER"
	engineTimeout    = 3 * time.Minute
)

// engine is Docker or podman.
type engine struct {
	name string
	// arch is the GOARCH of the engine's containers.
	arch string
}

// findEngine returns the user's engine, and checks that it runs.
func findEngine(ctx context.Context) (engine, error) {
	name, err := selectEngine(ctx)
	if err != nil {
		return engine{}, err
	}
	e := engine{name: name}
	query := []string{"version", "--format", "{{.Server.Arch}}"}
	if name == podman {
		query = []string{"info", "--format", "{{.Host.Arch}}"}
	}
	e.arch, err = e.output(ctx, query...)
	if err != nil {
		return engine{}, fmt.Errorf("%[1]s is stopped or denies access: start it so that '%[1]s info' succeeds, or set %[2]s to another engine",
			name, providerVariable)
	}
	return e, nil
}

// selectEngine prefers Docker, as kind does. It ignores which engine runs, so that up and down select the same one.
func selectEngine(ctx context.Context) (string, error) {
	if name := os.Getenv(providerVariable); name != "" {
		if name != docker && name != podman {
			return "", fmt.Errorf("%s must be docker or podman, not %q", providerVariable, name)
		}
		return name, checkTools(name)
	}
	for _, name := range []string{docker, podman} {
		// The package podman-docker installs podman under the name docker.
		version, err := engine{name: name}.output(ctx, "--version")
		if err == nil && strings.HasPrefix(strings.ToLower(version), name) {
			return name, nil
		}
	}
	return "", errors.New("neither docker nor podman is on the PATH: install one of them")
}

// output runs a command of the engine, and returns its trimmed standard output.
func (e engine) output(ctx context.Context, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, engineTimeout)
	defer cancel()
	var diagnostics strings.Builder
	cmd := exec.CommandContext(ctx, e.name, args...)
	cmd.Stderr = &diagnostics
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("running %s %s: %w: %s", e.name, strings.Join(args, " "), err, strings.TrimSpace(diagnostics.String()))
	}
	return strings.TrimSpace(string(out)), nil
}

// rootless reports whether the engine runs without root.
func (e engine) rootless(ctx context.Context) (bool, error) {
	if e.name == podman {
		text, err := e.output(ctx, "info", "--format", "{{.Host.Security.Rootless}}")
		return text == "true", err
	}
	options, err := e.output(ctx, "info", "--format", "{{.SecurityOptions}}")
	return strings.Contains(options, "name=rootless"), err
}

// has reports whether a container, a volume, a network or an image exists.
func (e engine) has(ctx context.Context, resource, name string) (bool, error) {
	list := []string{resource, "ls", "--format", "{{.Name}}"}
	if resource == "container" {
		list = []string{resource, "ls", "--all", "--format", "{{.Names}}"}
	}
	if resource == "image" {
		list = []string{resource, "ls", "--format", "{{.Repository}}"}
	}
	names, err := e.output(ctx, list...)
	return slices.Contains(strings.Fields(names), name), err
}

// A container has the fields of an inspection that both engines report.
type container struct {
	Image           string
	Config          struct{ Env []string }
	NetworkSettings struct {
		Networks map[string]struct{ IPAddress string }
	}
}

func (e engine) inspect(ctx context.Context, name string) (container, error) {
	text, err := e.output(ctx, "container", "inspect", name)
	if err != nil {
		return container{}, err
	}
	var found [1]container
	if err := json.Unmarshal([]byte(text), &found); err != nil {
		return container{}, fmt.Errorf("inspecting the container %s: %w", name, err)
	}
	return found[0], nil
}
