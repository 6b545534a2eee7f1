// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/tombolo-dev/tombolo/link/join"
	"github.com/tombolo-dev/tombolo/test/fleet"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// pluginTest runs kubectl-tombolo through kubectl.
type pluginTest struct {
	fleetTest
	bin string
}

// TestKubectlPlugin covers token and remove. The tests in test/vm cover add, which needs systemd.
func TestKubectlPlugin(t *testing.T) {
	testbed.Long(t)
	binary := require(t).binary
	f := &pluginTest{fleetTest: fleetTest{cluster: testbed.StartT(t, testbed.Options{})}}
	f.client, f.bin = f.cluster.Client(), buildPlugin(t, f.cluster)
	var err error
	f.Pool, err = fleet.Start(t.Context(), f.cluster, fleet.Options{Binary: binary, Size: 2, ReleaseAfter: 10 * time.Minute})
	must(t, err)
	t.Cleanup(f.Close)
	f.members, err = f.AddHosts(t.Context(), 2, testbed.HostOptions{})
	must(t, err)

	if t.Run("hosts join with the printed token", f.token) {
		t.Run("remove respects a PodDisruptionBudget", f.remove)
	}
}

// buildPlugin returns a directory that contains kubectl-tombolo.
func buildPlugin(t *testing.T, cluster *testbed.Cluster) string {
	t.Helper()
	dir := t.TempDir()
	build := cluster.Command(t.Context(), "go", "build", "-trimpath", "-o", dir, "../../cmd/kubectl-tombolo")
	build.Env = append(build.Env, "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("building the plugin: %v\n%s", err, out)
	}
	return dir
}

// plugin checks whether a command succeeds and that its output has a text, and returns that output.
func (f *pluginTest) plugin(t *testing.T, succeeds bool, text string, args ...string) string {
	t.Helper()
	cmd := f.cluster.KubectlCommand(t.Context(), append([]string{"tombolo"}, args...)...)
	cmd.Env = append(cmd.Env, "PATH="+f.bin)
	out, err := cmd.CombinedOutput()
	if (err == nil) != succeeds || !strings.Contains(string(out), text) {
		t.Fatalf("kubectl tombolo %v returned %v, want success=%t and %q:\n%s", args, err, succeeds, text, out)
	}
	t.Logf("kubectl tombolo %v:\n%s", args, join.Redact(string(out)))
	return string(out)
}

func (f *pluginTest) token(t *testing.T) {
	f.plugin(t, false, "forbidden", "token", "list", "--as", "stranger")
	line := f.plugin(t, true, "curl", "token", "create", "--endpoint", f.Balancer.Address())
	invitation := regexp.MustCompile(`tombolo1\.[^\s']+`).FindString(line)
	token, _, err := join.ParseInvitation(invitation)
	must(t, err)
	must(t, f.JoinAll(t.Context(), f.members, invitation))
	f.plugin(t, true, "2 of 2 slots", "token", "list", "--pool", fleet.Name)
	f.plugin(t, true, "deleted", "token", "delete", token.ID)
}

func (f *pluginTest) remove(t *testing.T) {
	f.startPods(t, f.members...)
	drained, forced := f.members[0], f.members[1]
	budgets := f.client.PolicyV1().PodDisruptionBudgets(metav1.NamespaceDefault)
	budget, err := budgets.Create(t.Context(), &policyv1.PodDisruptionBudget{
		ObjectMeta: metav1.ObjectMeta{Name: "all"},
		Spec:       policyv1.PodDisruptionBudgetSpec{MinAvailable: new(intstr.FromInt32(2)), Selector: &metav1.LabelSelector{}},
	}, metav1.CreateOptions{})
	must(t, err)
	must(t, fleet.Await(t.Context(), []string{budget.Name}, func(name string) error {
		current, err := budgets.Get(t.Context(), name, metav1.GetOptions{})
		if err == nil && current.Status.CurrentHealthy != 2 {
			return fmt.Errorf("the budget has the status %+v", current.Status)
		}
		return err
	}))

	f.plugin(t, false, "waiting for default/"+drained.Name(), "remove", drained.Node(), "--timeout", "2s")
	must(t, f.servesLogs(t.Context(), drained))
	f.plugin(t, true, "tombolo host uninstall", "remove", forced.Node(), "--force", "--timeout", "0s")
	must(t, f.isFree(t.Context(), forced.Slot))

	must(t, budgets.Delete(t.Context(), budget.Name, metav1.DeleteOptions{}))
	f.plugin(t, true, "tombolo host uninstall", "remove", drained.Node())
	must(t, f.isFree(t.Context(), drained.Slot))
	if _, err := os.Stat(filepath.Join(fleetMarks(drained), "prestop")); err != nil {
		t.Errorf("the preStop hook did not run: %v", err)
	}
	f.plugin(t, false, "no host of pool", "remove", drained.Node())
}
