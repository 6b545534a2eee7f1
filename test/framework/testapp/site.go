// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testapp

import (
	"testing"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/registry"
)

// imageSize is small, because the tests hold a download instead of slowing it down.
const imageSize = 2 << 20

// A Site is one test on a node whose host pulls from Registry.
type Site struct {
	*framework.Fixture
	Registry *registry.Slow
}

// NewSite starts a registry for the fixture's host.
func NewSite(f *framework.Fixture) *Site {
	f.Helper()
	slow, err := registry.StartSlow(f.Context(), f.Env.Cluster.Address())
	framework.Must(f.T, err)
	f.Cleanup(slow.Close)
	framework.Must(f.T, f.Host.AllowPlainRegistry(slow.Address))
	return &Site{Fixture: f, Registry: slow}
}

// Subtest returns the site for a subtest.
func (s *Site) Subtest(t *testing.T) *Site {
	return &Site{Fixture: s.Fixture.Subtest(t), Registry: s.Registry}
}

// AllowControllers lets a node with a static identity get the controllers in the test's namespace.
func (s *Site) AllowControllers() {
	s.Helper()
	s.Kubectl("create", "role", "controllers", "--verb=get",
		"--resource=daemonsets.apps,statefulsets.apps,deployments.apps,replicasets.apps,controllerrevisions.apps,serviceaccounts")
	s.Kubectl("create", "rolebinding", "controllers", "--role=controllers", "--user=system:node:"+s.NodeName)
}

// Publish adds an image whose download stalls halfway until its Release, or until the test ends.
func (s *Site) Publish(repositoryAndTag string) *registry.Image {
	s.Helper()
	image, err := s.Registry.Add(s.Context(), repositoryAndTag, imageSize)
	framework.Must(s.T, err)
	image.HoldAt(imageSize / 2)
	s.Cleanup(image.Release) // containerd runs only three downloads at once
	return image
}
