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
	"github.com/tombolo-dev/tombolo/lifecycle/internal/budget"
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
func (b *configBuilder) addDevices(ctx context.Context, meter *budget.Meter, c *v1.Container, config *runtimeapi.ContainerConfig) (err error) {
	own := len(config.GetEnvs())
	for _, devices := range b.opts.Devices {
		if err := devices.Configure(ctx, b.pod, c, config); err != nil {
			return err
		}
	}
	if len(config.GetEnvs()) > own {
		config.Command, config.Args, err = podenv.CommandLine(meter, c, podenv.Values(config.GetEnvs()))
	}
	return err
}
