// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package hostd

import (
	"github.com/tombolo-dev/tombolo/host/policy"
	"github.com/tombolo-dev/tombolo/internal/feature/plugins"
	pluginshost "github.com/tombolo-dev/tombolo/internal/feature/plugins/host"
)

// openPlugins creates the host's end of the plugins in the locked root directory.
func (s *Stack) openPlugins() (err error) {
	o := s.options
	if o.NoPlugins {
		return nil
	}
	if shared, err := s.plugins.Mount.Shared(); !shared {
		o.Logger.Warn("The root directory is not on a shared mount, so pods with Bidirectional mount propagation, such as CSI drivers, cannot start",
			"root", o.RootDir, "error", err)
	}
	s.plugins.Host, err = pluginshost.Open(pluginshost.Options{
		RootDir: o.RootDir, KubeletDir: plugins.KubeletDir, Volumes: s.machine.PodVolumes(), Clock: o.Clock, Logger: o.Logger.With("part", "plugins"),
	})
	return err
}

// pluginServices starts to register plugins, which has to wait for the policy, and returns their services.
func (s *Stack) pluginServices(hostPolicy *policy.Policy) services {
	switch {
	case s.options.NoPlugins:
		return nil
	case s.plugins.Host == nil:
	case hostPolicy == nil:
		s.plugins.Host.Start(nil)
	default:
		s.plugins.Host.Start(hostPolicy)
	}
	return services{s.plugins}
}
