// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pool

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/tombolo-dev/tombolo/link/join"
	"github.com/tombolo-dev/tombolo/test/fleet"
	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testpool"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestKubectlPlugin covers token and remove. The tests in test/vm cover add, which needs systemd.
func TestKubectlPlugin(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	binary := framework.TomboloBinary.Path(t)
	f := &testpool.KubectlPlugin{Fleet: testpool.Fleet{Cluster: testbed.StartT(t, testbed.Options{})}}
	f.Client, f.Bin = f.Cluster.Client(), framework.KubectlPluginDir(t)
	var err error
	f.Pool, err = fleet.Start(t.Context(), f.Cluster, fleet.Options{Binary: binary, Size: 2, ReleaseAfter: 10 * time.Minute})
	framework.Must(t, err)
	t.Cleanup(f.Close)
	f.Members, err = f.AddHosts(t.Context(), 2, testbed.HostOptions{})
	framework.Must(t, err)

	if t.Run("hosts join with the printed token", func(t *testing.T) { testPluginToken(t, f) }) {
		t.Run("remove respects a PodDisruptionBudget", func(t *testing.T) { testPluginRemove(t, f) })
	}
}

func testPluginToken(t *testing.T, f *testpool.KubectlPlugin) {
	f.RequireFailure(t, "token", "list", "--as", "stranger").RequireOutput("forbidden")
	created := f.RequireSuccess(t, "token", "create", "--endpoint", f.Balancer.Address())
	created.RequireOutput("curl")
	invitation := regexp.MustCompile(`tombolo1\.[^\s']+`).FindString(created.Output)
	token, _, err := join.ParseInvitation(invitation)
	framework.Must(t, err)
	framework.Must(t, f.JoinAll(t.Context(), f.Members, invitation))
	f.RequireSuccess(t, "token", "list", "--pool", fleet.Name).RequireOutput("2 of 2 slots")
	f.RequireSuccess(t, "token", "delete", token.ID).RequireOutput("deleted")
}

func testPluginRemove(t *testing.T, f *testpool.KubectlPlugin) {
	f.StartPods(t, f.Members...)
	drained, forced := f.Members[0], f.Members[1]
	budgets := f.Client.PolicyV1().PodDisruptionBudgets(metav1.NamespaceDefault)
	budget, err := budgets.Create(t.Context(), &policyv1.PodDisruptionBudget{
		ObjectMeta: metav1.ObjectMeta{Name: "all"},
		Spec:       policyv1.PodDisruptionBudgetSpec{MinAvailable: new(intstr.FromInt32(2)), Selector: &metav1.LabelSelector{}},
	}, metav1.CreateOptions{})
	framework.Must(t, err)
	framework.Must(t, fleet.Await(t.Context(), []string{budget.Name}, func(name string) error {
		current, err := budgets.Get(t.Context(), name, metav1.GetOptions{})
		if err == nil && current.Status.CurrentHealthy != 2 {
			return fmt.Errorf("the budget has the status %+v", current.Status)
		}
		return err
	}))

	f.RequireFailure(t, "remove", drained.Node(), "--timeout", "2s").RequireOutput("waiting for default/" + drained.Name())
	framework.Must(t, f.ServesLogs(t.Context(), drained))
	f.RequireSuccess(t, "remove", forced.Node(), "--force", "--timeout", "0s").RequireOutput("tombolo host uninstall")
	framework.Must(t, f.IsFree(t.Context(), forced.Slot))

	framework.Must(t, budgets.Delete(t.Context(), budget.Name, metav1.DeleteOptions{}))
	f.RequireSuccess(t, "remove", drained.Node()).RequireOutput("tombolo host uninstall")
	framework.Must(t, f.IsFree(t.Context(), drained.Slot))
	if _, err := os.Stat(filepath.Join(testpool.FleetMarks(drained), "prestop")); err != nil {
		t.Errorf("the preStop hook did not run: %v", err)
	}
	f.RequireFailure(t, "remove", drained.Node()).RequireOutput("no host of pool")
}
