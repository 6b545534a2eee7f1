// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"context"
	"encoding/json"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// Process locates a container or sandbox on its host. A field is zero if the runtime does not report it.
type Process struct {
	// Node is the value of LabelNode, which is empty if Tombolo did not create the object.
	Node string
	PID  int
	// CgroupsPath is in the OCI runtime's format: a path, or slice:prefix:name with the systemd driver.
	CgroupsPath string
	// Image is the pause image of a sandbox.
	Image string
}

// ContainerProcess locates a container by the verbose info of its status.
func (c *Client) ContainerProcess(ctx context.Context, id string) (Process, error) {
	req := &runtimeapi.ContainerStatusRequest{ContainerId: id, Verbose: true}
	resp, err := Call(ctx, c, "container_status", DefaultTimeout, c.runtime.ContainerStatus, req)
	return process(resp.GetStatus().GetLabels(), resp.GetInfo()), err
}

// SandboxProcess locates a sandbox by the verbose info of its status.
func (c *Client) SandboxProcess(ctx context.Context, id string) (Process, error) {
	req := &runtimeapi.PodSandboxStatusRequest{PodSandboxId: id, Verbose: true}
	resp, err := Call(ctx, c, "podsandbox_status", DefaultTimeout, c.runtime.PodSandboxStatus, req)
	return process(resp.GetStatus().GetLabels(), resp.GetInfo()), err
}

func process(labels, verbose map[string]string) Process {
	var info struct {
		PID         int    `json:"pid"`
		Image       string `json:"image"`
		RuntimeSpec struct {
			Linux struct {
				CgroupsPath string `json:"cgroupsPath"`
			} `json:"linux"`
		} `json:"runtimeSpec"`
	}
	_ = json.Unmarshal([]byte(verbose["info"]), &info) // CRI does not define the format of verbose info
	return Process{Node: labels[LabelNode], PID: info.PID, CgroupsPath: info.RuntimeSpec.Linux.CgroupsPath, Image: info.Image}
}
