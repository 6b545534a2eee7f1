// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"context"
	"encoding/json"

	"k8s.io/apimachinery/pkg/util/version"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// firstWithCDI is the first containerd that reads a container's CDI devices from CRI.
const firstWithCDI = "1.7.2"

// cdiConfig is the part of containerd's verbose status that concerns CDI. The versions that cannot turn it off omit the field.
type cdiConfig struct {
	Enabled *bool `json:"enableCDI,omitempty"`
}

func cdiConfigOf(info map[string]string) (config cdiConfig) {
	_ = json.Unmarshal([]byte(info["config"]), &config) // CRI does not define the format of verbose info
	return config
}

// OnlyCDIInfo returns verbose status info that has only what IgnoresCDI needs.
func OnlyCDIInfo(info map[string]string) map[string]string {
	config, _ := json.Marshal(cdiConfigOf(info)) // the type cannot fail
	return map[string]string{"config": string(config)}
}

// IgnoresCDI returns why the runtime would start a container without its CDI devices, with the remedy, or "".
func (c *Client) IgnoresCDI(ctx context.Context) (string, error) {
	runtime, err := c.Version(ctx)
	if err != nil {
		return "", err
	}
	status, err := Call(ctx, c, "status", DefaultTimeout, c.runtime.Status, &runtimeapi.StatusRequest{Verbose: true})
	if err != nil {
		return "", err
	}
	v, err := version.ParseGeneric(runtime.GetRuntimeVersion())
	switch enabled := cdiConfigOf(status.GetInfo()).Enabled; {
	case err == nil && runtime.GetRuntimeName() == "containerd" && v.LessThan(version.MustParseGeneric(firstWithCDI)):
		return "containerd " + v.String() + " has no CDI: upgrade it to " + firstWithCDI + " or later", nil
	case enabled != nil && !*enabled:
		return "containerd has CDI turned off: set enable_cdi = true in its configuration, and restart it", nil
	}
	return "", nil
}
