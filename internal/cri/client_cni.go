// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"context"
	"encoding/json"
	"slices"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// CNIConfig is containerd's CNI setup. Its directories are empty if the runtime does not report them.
type CNIConfig struct {
	// ConfDir holds the network configurations, and BinDirs the plugins.
	ConfDir string
	BinDirs []string
	// ConfTemplate, if set, is the template from which containerd generates a configuration once it has the node's pod CIDRs.
	ConfTemplate string
	// InternalLoopback is true if containerd needs no loopback plugin.
	InternalLoopback bool
	// Ready is the runtime's NetworkReady condition.
	Ready bool
}

// CNIConfig returns the runtime's CNI setup, from the verbose info of its status.
func (c *Client) CNIConfig(ctx context.Context) (CNIConfig, error) {
	status, err := Call(ctx, c, "status", DefaultTimeout, c.runtime.Status, &runtimeapi.StatusRequest{Verbose: true})
	if err != nil {
		return CNIConfig{}, err
	}
	return cniConfig(status), nil
}

func cniConfig(status *runtimeapi.StatusResponse) CNIConfig {
	var info struct {
		CNI struct {
			BinDir              string   `json:"binDir"` // before containerd 2.1
			BinDirs             []string `json:"binDirs"`
			ConfDir             string   `json:"confDir"`
			ConfTemplate        string   `json:"confTemplate"`
			UseInternalLoopback bool     `json:"useInternalLoopback"`
		} `json:"cni"`
	}
	_ = json.Unmarshal([]byte(status.GetInfo()["config"]), &info) // CRI does not define the format of verbose info
	config := CNIConfig{
		ConfDir:          info.CNI.ConfDir,
		BinDirs:          info.CNI.BinDirs,
		ConfTemplate:     info.CNI.ConfTemplate,
		InternalLoopback: info.CNI.UseInternalLoopback,
		Ready: slices.ContainsFunc(status.GetStatus().GetConditions(), func(c *runtimeapi.RuntimeCondition) bool {
			return c.GetType() == runtimeapi.NetworkReady && c.GetStatus()
		}),
	}
	if len(config.BinDirs) == 0 && info.CNI.BinDir != "" {
		config.BinDirs = []string{info.CNI.BinDir}
	}
	return config
}
