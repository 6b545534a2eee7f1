// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testpool

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// CloudMachine is a machine of a Cloud. Its Node and Booted may be read once Settled is closed.
type CloudMachine struct {
	*framework.Node
	Created, Booted time.Time
	Settled         chan struct{}
	// MayBeBusy lets the autoscaler delete the machine with its containers.
	MayBeBusy atomic.Bool

	t *testing.T
	// name is the autoscaler's name for the machine.
	name      string
	broken    bool
	bootTime  time.Duration
	provision func(context.Context, *framework.Node) error
}

// Boot fails the test if a machine that is not broken cannot join.
func (m *CloudMachine) Boot(ctx context.Context, invitation string) {
	defer close(m.Settled)
	if m.broken {
		return
	}
	select {
	case <-time.After(m.bootTime):
	case <-ctx.Done():
		return
	}
	if err := m.startHost(m.t.Context(), invitation); err != nil && m.t.Context().Err() == nil {
		m.t.Errorf("booting %s: %v", m.name, err)
	}
}

// startHost joins and starts tombolo host in place of the join line, because the testbed's hosts have no systemd.
func (m *CloudMachine) startHost(ctx context.Context, invitation string) (err error) {
	if m.Host, err = m.Env.Cluster.AddHost(ctx, m.NodeName, testbed.HostOptions{BehindNAT: true, Bare: true}); err != nil {
		return err
	}
	m.Booted = time.Now()
	if m.provision != nil {
		if err := m.provision(ctx, m.Node); err != nil {
			return err
		}
	}
	if err := errors.Join(m.ConnectCRI(), framework.JoinHost(ctx, m.Node, invitation)); err != nil {
		return err
	}
	return m.StartHostProcess()
}

// RequireIdle fails the test if the machine runs a container.
func (m *CloudMachine) RequireIdle() {
	<-m.Settled
	if m.Runtime == nil || m.MayBeBusy.Load() {
		return
	}
	running, err := m.Runtime.ListContainers(m.t.Context(), &runtimeapi.ListContainersRequest{
		Filter: &runtimeapi.ContainerFilter{State: &runtimeapi.ContainerStateValue{State: runtimeapi.ContainerState_CONTAINER_RUNNING}},
	})
	if err == nil && len(running.GetContainers()) > 0 {
		m.t.Errorf("the autoscaler deletes %s, which runs %v", m.name, running.GetContainers())
	}
}

// Remove disconnects the machine first, so that its node gets no notice.
func (m *CloudMachine) Remove() {
	if m.Host == nil {
		return
	}
	ctx := context.WithoutCancel(m.t.Context())
	if err := errors.Join(m.CloseCRI(), m.Host.Disconnect(ctx), m.Host.Remove(ctx)); err != nil {
		m.t.Errorf("removing %s: %v", m.name, err)
	}
}
