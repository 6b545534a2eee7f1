// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"errors"
	"fmt"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/pluginapi"
	"github.com/tombolo-dev/tombolo/lifecycle/podenv"
)

// prepareDevices allocates and prepares the pod's devices before anything starts. It runs for restarts too, because a reboot of the
// host undoes the preparation.
func (p *pass) prepareDevices(ctx context.Context) error {
	if !p.actions.starts() {
		return nil
	}
	for _, devices := range p.opts.Devices {
		err := devices.Prepare(ctx, p.pod)
		if err == nil {
			continue
		}
		if failure, ok := errors.AsType[*pluginapi.PodError](err); ok && ctx.Err() == nil {
			p.event(v1.EventTypeWarning, failure.Reason, failure.Message)
		}
		return fmt.Errorf("preparing devices: %w", err)
	}
	return nil
}

// addDevices adds the container's devices to its config. The command and arguments may refer to the variables that plugins set.
func (b *configBuilder) addDevices(ctx context.Context, c *v1.Container, config *runtimeapi.ContainerConfig) error {
	own := len(config.GetEnvs())
	for _, devices := range b.opts.Devices {
		if err := devices.Configure(ctx, b.pod, c, config); err != nil {
			return err
		}
	}
	if len(config.GetEnvs()) > own {
		values := podenv.Values(config.GetEnvs())
		config.Command, config.Args = podenv.ExpandAll(c.Command, values), podenv.ExpandAll(c.Args, values)
	}
	return nil
}
