// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package dra

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/plugins/engine/pluginclient"
	"github.com/tombolo-dev/tombolo/internal/pluginapi"
	"github.com/tombolo-dev/tombolo/internal/util/keylock"
)

// Options configure a Manager. All fields except API are required.
type Options struct {
	Client *pluginclient.Client
	// API is nil in the offline engine. Only recorded claims can then be prepared, and no ResourceSlice is deleted.
	API      kubernetes.Interface
	NodeName string
	// Refresh wakes the workers of pods. It must not block.
	Refresh func(pods []types.UID)
	Logger  *slog.Logger
}

// Manager implements pluginapi.DeviceManager for ResourceClaims.
type Manager struct {
	opts    Options
	records pluginclient.Records[Claim]
	locks   keylock.Locks[string] // by record name
}

var _ pluginapi.DeviceManager = (*Manager)(nil)

// New returns a Manager.
func New(o Options) *Manager {
	return &Manager{opts: o, records: pluginclient.Records[Claim]{Client: o.Client, Kind: RecordKind}}
}

// Run reports health changes and deletes obsolete ResourceSlices until ctx is canceled.
func (m *Manager) Run(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	if m.opts.API != nil {
		wg.Go(func() { m.cleanUpSlices(ctx) })
	}
	m.followHealth(ctx)
}

// Configure implements pluginapi.DeviceManager.
func (m *Manager) Configure(ctx context.Context, pod *v1.Pod, container *v1.Container, config *runtimeapi.ContainerConfig) error {
	uses := Uses(pod, container)
	if len(uses) == 0 {
		return nil
	}
	claims, err := m.records.List(ctx)
	if err != nil {
		return err
	}
	for _, use := range uses {
		claim := claims[use.Record]
		if claim.PreparedIn == "" || !claim.usedBy(pod.UID) {
			return fmt.Errorf("ResourceClaim %s is not prepared", use.Record)
		}
		for _, device := range claim.DevicesFor(use.Request) {
			pluginapi.AddCDIDevices(config, device.CDIIDs...)
		}
	}
	return nil
}

// Pods implements pluginapi.DeviceManager.
func (m *Manager) Pods() (pods []types.UID) {
	for _, claim := range m.records.Cached() {
		pods = append(pods, claim.Pods...)
	}
	slices.Sort(pods)
	return slices.Compact(pods)
}
