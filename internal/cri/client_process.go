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
	// NetworkNamespace and ResolvConf are the paths of a sandbox's network namespace and resolv.conf.
	NetworkNamespace, ResolvConf string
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
	p := process(resp.GetStatus().GetLabels(), resp.GetInfo())
	if resp.GetStatus().GetLinux().GetNamespaces().GetOptions().GetNetwork() == runtimeapi.NamespaceMode_NODE {
		p.NetworkNamespace = "/proc/self/ns/net"
	}
	return p, err
}

func process(labels, verbose map[string]string) Process {
	var info struct {
		PID         int    `json:"pid"`
		Image       string `json:"image"`
		RuntimeSpec struct {
			Linux struct {
				CgroupsPath string                        `json:"cgroupsPath"`
				Namespaces  []struct{ Type, Path string } `json:"namespaces"`
			} `json:"linux"`
			Mounts []struct{ Source, Destination string } `json:"mounts"`
		} `json:"runtimeSpec"`
	}
	_ = json.Unmarshal([]byte(verbose["info"]), &info) // CRI does not define the format of verbose info
	p := Process{Node: labels[LabelNode], PID: info.PID, CgroupsPath: info.RuntimeSpec.Linux.CgroupsPath, Image: info.Image}
	for _, namespace := range info.RuntimeSpec.Linux.Namespaces {
		if namespace.Type == "network" {
			p.NetworkNamespace = namespace.Path
		}
	}
	for _, mount := range info.RuntimeSpec.Mounts {
		if mount.Destination == "/etc/resolv.conf" {
			p.ResolvConf = mount.Source
		}
	}
	return p
}
