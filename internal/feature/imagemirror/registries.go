// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package imagemirror

import (
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/distribution/reference"

	"github.com/tombolo-dev/tombolo/lifecycle/image/keyring"
)

// DockerHub is the registry of unqualified image names, and DockerHubServer the server behind that name.
const (
	DockerHub       = "docker.io"
	DockerHubServer = "registry-1.docker.io"
)

// Names returns all names of a registry, in lower case. Only Docker Hub has several.
func Names(registry string) []string {
	registry = strings.ToLower(registry)
	hub := []string{DockerHub, "index.docker.io", DockerHubServer, "registry.docker.io", "registry.hub.docker.com"}
	if slices.Contains(hub, strings.TrimSuffix(registry, ":443")) {
		return hub
	}
	return []string{registry}
}

// Registries are the registries that hosts pull from through their node. The zero value has none.
type Registries struct {
	all bool
	// secure and plain hold host[:port] patterns, in which * stands for a part of one DNS label.
	secure, plain []string
}

// ParseRegistries parses entries of the form "*" or [http://]host[:port].
func ParseRegistries(entries []string) (Registries, error) {
	var r Registries
	var problems []error
	for _, entry := range entries {
		if err := r.add(strings.ToLower(strings.TrimSpace(entry))); err != nil {
			problems = append(problems, fmt.Errorf("%q: %w", entry, err))
		}
	}
	return r, errors.Join(problems...)
}

func (r *Registries) add(entry string) error {
	if entry == "*" {
		r.all = true
		return nil
	}
	pattern, plain := strings.CutPrefix(entry, "http://")
	if !plain {
		pattern = strings.TrimPrefix(pattern, "https://")
	}
	pattern = strings.TrimSuffix(pattern, "/")
	if pattern == "index.docker.io" { // an image name is never parsed to this registry
		pattern = DockerHub
	}
	// The first element of an image name is a registry only if it has a dot or a port.
	example := strings.ReplaceAll(pattern, "*", "x")
	named, err := reference.ParseNormalizedNamed(example + "/team/app")
	switch {
	case err != nil || reference.Domain(named) != example:
		return errors.New("must be * or a registry as image names have it, without a path, such as ghcr.io, *.example.com or http://registry.ci.svc:5000")
	case isLocal(pattern):
		return errors.New("the node connects to no loopback, link-local or metadata address: use the registry's Service or DNS name")
	case plain:
		r.plain = append(r.plain, pattern)
	default:
		r.secure = append(r.secure, pattern)
	}
	return nil
}

// Contains reports whether pulls from a registry go through the node. "*" leaves out the registries on the host itself.
func (r Registries) Contains(registry string) bool {
	if r.all && !isLocal(registry) {
		return true
	}
	var patterns []string
	for _, pattern := range slices.Concat(r.secure, r.plain) {
		patterns = append(patterns, Names(pattern)...)
	}
	return slices.ContainsFunc(append(Names(registry), registry), func(name string) bool { return matches(patterns, name) })
}

// AllowsHTTP reports whether an entry permits plain HTTP to host[:port].
func (r Registries) AllowsHTTP(host string) bool {
	if bare, isDefault := strings.CutSuffix(host, ":80"); isDefault {
		return matches(r.plain, host) || matches(r.plain, bare)
	}
	return matches(r.plain, host)
}

func matches(patterns []string, host string) bool {
	host = strings.ToLower(host)
	return slices.ContainsFunc(patterns, func(pattern string) bool { return pattern == host || keyring.Matches(pattern, host) })
}

// isLocal reports whether host[:port] is a Forbidden address or localhost, without resolving it.
func isLocal(host string) bool {
	name := strings.ToLower((&url.URL{Host: host}).Hostname())
	addr, err := netip.ParseAddr(name)
	return err == nil && Forbidden(addr) || name == "localhost" || strings.HasSuffix(name, ".localhost")
}

// ParseRepository parses a repository without a tag or a digest.
func ParseRepository(text string) (reference.Named, error) {
	named, err := reference.ParseNormalizedNamed(text)
	if err != nil || !reference.IsNameOnly(named) {
		return nil, fmt.Errorf("%q: must be a repository without a tag, such as registry.k8s.io/pause", text)
	}
	return named, nil
}
