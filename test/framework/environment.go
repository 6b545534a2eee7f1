// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"path/filepath"
	"testing"

	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// Environment is a cluster, with the binary and the link CA that its Tombolo nodes use by default.
type Environment struct{ nodes.Setup }

// NewEnvironment starts a cluster without nodes for one test. A test needs one if it changes the control plane, needs ordinary nodes,
// or must use fixed names.
func NewEnvironment(t *testing.T, options testbed.Options) *Environment {
	t.Helper()
	binary := TomboloBinary.Path(t)
	env, err := newEnvironment(t.Context(), testbed.StartT(t, options), binary)
	Must(t, err)
	return env
}

func newEnvironment(ctx context.Context, cluster *testbed.Cluster, binary string) (*Environment, error) {
	env := &Environment{nodes.Setup{Cluster: cluster, Binary: binary, Debug: true}}
	return env, env.CreateCA(ctx, filepath.Join(cluster.StateDir(), "link"))
}
