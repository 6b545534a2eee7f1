// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"slices"
	"testing"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/pluginapi"
	"github.com/tombolo-dev/tombolo/lifecycle/podenv"
)

type devicesWithVariable struct{ pluginapi.DeviceManager }

func (devicesWithVariable) Configure(_ context.Context, _ *v1.Pod, _ *v1.Container, config *runtimeapi.ContainerConfig) error {
	config.Envs = append(config.Envs, &runtimeapi.KeyValue{Key: "GPU", Value: []byte("3")})
	return nil
}

func TestArgumentsMayReferToTheVariablesOfDevicePlugins(t *testing.T) {
	p := newConfigBuilder(&scope{opts: &Options{Devices: []pluginapi.DeviceManager{devicesWithVariable{}}}})
	config := &runtimeapi.ContainerConfig{Envs: []*runtimeapi.KeyValue{{Key: "OWN", Value: []byte("a")}}}
	err := p.addDevices(t.Context(), podenv.Limit.Meter(), &v1.Container{Args: []string{"$(OWN)$(GPU)", "$$(GPU)"}}, config)
	if want := []string{"a3", "$(GPU)"}; err != nil || config.GetCommand() != nil || !slices.Equal(config.GetArgs(), want) {
		t.Errorf("got the command %q, the arguments %q and %v; want only the arguments %q", config.GetCommand(), config.GetArgs(), err, want)
	}
}
