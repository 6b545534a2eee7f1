// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// imagesVariable names the image set of the shared cluster. make test selects the minimal one, which needs only the demo's parts.
const imagesVariable = "TOMBOLO_E2E_IMAGES"

// startTimeout bounds the start of the shared cluster, and that of the shared node.
const startTimeout = 5 * time.Minute

// shared has what the first test that needs it starts, and what Main stops.
var shared struct {
	clusterOnce, nodeOnce sync.Once
	clusterErr, nodeErr   error

	cluster *testbed.Cluster
	env     *Environment
	node    *Node
}

// SharedEnvironment returns the cluster that the tests of a suite share. Names and CIDRs in it come from [UniqueName] and
// [UniquePodCIDR].
func SharedEnvironment(t *testing.T) *Environment {
	t.Helper()
	binary := TomboloBinary.Path(t)
	shared.clusterOnce.Do(func() { shared.clusterErr = startSharedCluster(binary) })
	Must(t, shared.clusterErr)
	return shared.env
}

// SharedNode returns the node that the tests of a suite share. No test may restart its processes or change its host.
func SharedNode(t *testing.T) *Node {
	t.Helper()
	env := SharedEnvironment(t)
	shared.nodeOnce.Do(func() { shared.nodeErr = startSharedNode(env) })
	Must(t, shared.nodeErr)
	return shared.node
}

// OnSharedNode returns a new fixture on [SharedNode].
func OnSharedNode(t *testing.T) *Fixture {
	t.Helper()
	return NewFixture(t, SharedNode(t))
}

func startSharedCluster(binary string) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), startTimeout)
	defer cancel()
	shared.cluster, err = testbed.Start(ctx, testbed.Options{Log: os.Stdout, Images: images.Set(os.Getenv(imagesVariable)), SaveCPU: true})
	if err != nil {
		return err
	}
	shared.env, err = newEnvironment(ctx, shared.cluster, binary)
	return err
}

func startSharedNode(env *Environment) error {
	ctx, cancel := context.WithTimeout(context.Background(), startTimeout)
	defer cancel()
	shared.node = env.NewNamedNode("shared")
	if err := shared.node.UseLink(os.Getenv(linkVariable)); err != nil {
		return err
	}
	return shared.node.start(ctx)
}

// stopShared stops the shared cluster, if a test has started it.
func stopShared(keepLogs bool) error {
	if shared.cluster == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), testbed.StopTimeout)
	defer cancel()
	var err error
	if shared.node != nil {
		err = shared.node.CloseCRI()
	}
	err = errors.Join(err, shared.cluster.Stop(ctx))
	if err != nil || keepLogs {
		fmt.Printf("logs of the shared cluster: %s\n", shared.cluster.LogDir())
		return err
	}
	return os.RemoveAll(shared.cluster.StateDir())
}
