// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/containerd/errdefs"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// RuntimeConfig returns the settings that the runtime expects its client to use, such as the cgroup driver. containerd 1.x lacks
// the call, so its driver is read from the verbose info of its status. The error is NotImplemented if neither has the driver.
func (c *Client) RuntimeConfig(ctx context.Context) (*runtimeapi.RuntimeConfigResponse, error) {
	config, err := Call(ctx, c, "runtime_config", DefaultTimeout, c.runtime.RuntimeConfig, &runtimeapi.RuntimeConfigRequest{})
	if !errdefs.IsNotImplemented(err) {
		return config, err
	}
	status, statusErr := Call(ctx, c, "status", DefaultTimeout, c.runtime.Status, &runtimeapi.StatusRequest{Verbose: true})
	if statusErr != nil {
		return nil, statusErr
	}
	driver, known := cgroupDriver(status.GetInfo()["config"])
	if !known {
		return nil, err
	}
	return &runtimeapi.RuntimeConfigResponse{Linux: &runtimeapi.LinuxRuntimeConfiguration{CgroupDriver: driver}}, nil
}

// cgroupDriver returns the cgroup driver in the CRI plugin configuration of containerd 1.x. As in containerd 2, the default runtime
// decides if it is based on runc, and otherwise the first one by name that is.
func cgroupDriver(config string) (driver runtimeapi.CgroupDriver, known bool) {
	var info struct {
		SystemdCgroup bool `json:"systemdCgroup"` // applies only to the deprecated io.containerd.runtime.v1.linux
		Containerd    struct {
			Default  string `json:"defaultRuntimeName"`
			Runtimes map[string]struct {
				Type    string `json:"runtimeType"`
				Options struct {
					SystemdCgroup bool `json:"SystemdCgroup"`
				} `json:"options"`
			} `json:"runtimes"`
		} `json:"containerd"`
	}
	_ = json.Unmarshal([]byte(config), &info) // CRI does not define the format of verbose info
	runtimes := info.Containerd.Runtimes
	for _, name := range append([]string{info.Containerd.Default}, slices.Sorted(maps.Keys(runtimes))...) {
		runtime := runtimes[name]
		runc, legacy := strings.HasPrefix(runtime.Type, "io.containerd.runc."), runtime.Type == "io.containerd.runtime.v1.linux"
		switch {
		case runc && runtime.Options.SystemdCgroup, legacy && info.SystemdCgroup:
			return runtimeapi.CgroupDriver_SYSTEMD, true
		case runc, legacy:
			return runtimeapi.CgroupDriver_CGROUPFS, true
		}
	}
	return 0, false
}
