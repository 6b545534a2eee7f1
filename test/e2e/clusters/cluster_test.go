// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package clusters

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/test/chart"
	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testpool"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// The names that the README's commands lead to.
const (
	releaseNamespace = "tombolo"
	hostNode         = "edge-0"
	slotPod          = "tombolo-edge-0"
)

// kubeadmCluster is a cluster without a load balancer, and a machine with an SSH server that is to join it. The fixture's node is the
// machine's.
type kubeadmCluster struct {
	testpool.SSHMachine
	controlPlane *testbed.Host
	workers      []*testbed.Host
	// helm is the Helm binary, or empty for Helm 4 on the PATH.
	helm string
}

func startKubeadmCluster(t *testing.T) *kubeadmCluster {
	t.Helper()
	env := framework.NewEnvironment(t, testbed.Options{WithoutControlPlane: true})
	hosts, err := nodes.StartKubeadm(t.Context(), env.Cluster, nodes.KubeadmImages{
		ControlPlane: framework.ControlPlaneImages.Path(t),
		KubeProxy:    framework.KubeProxyImage.Path(t),
	})
	framework.Must(t, err)
	for _, host := range hosts {
		framework.Must(t, host.ImportImages(t.Context(), framework.TomboloImage.Path(t)))
	}
	machine := testpool.StartSSHMachine(t, env, hostNode)
	framework.DiagnoseREADMEInstall(t, env)
	return &kubeadmCluster{SSHMachine: machine, controlPlane: hosts[0], workers: hosts[1:]}
}

// step runs a subtest, and ends the test if it fails, because each step builds on the earlier ones.
func (c *kubeadmCluster) step(name string, run func(*kubeadmCluster)) {
	passed := c.Run(name, func(t *testing.T) {
		sub := *c
		sub.Fixture = c.Subtest(t)
		run(&sub)
	})
	if !passed {
		c.FailNow()
	}
}

// installAsTheREADME runs the README's helm install with the repository's chart and the imported image.
func (c *kubeadmCluster) installAsTheREADME() {
	args := append(framework.READMEInstall(c.T, c.Env), "--values", "testdata/short-release.yaml")
	notes, err := chart.RunHelm(c.Context(), c.helm, args...)
	framework.Must(c.T, err)
	c.Log(notes)
}

// awaitOutput repeats a kubectl command until it succeeds with exactly this output.
func awaitOutput(f *framework.Fixture, want string, args ...string) {
	f.Helper()
	poll.Eventually(f.T, framework.Timeout, "kubectl "+strings.Join(args, " "), func() error {
		out, err := f.TryKubectl(nil, args...)
		if err == nil && strings.TrimSpace(out) != want {
			return fmt.Errorf("the output is %q, want %q", out, want)
		}
		return err
	})
}

func awaitReady(f *framework.Fixture) {
	f.Helper()
	awaitOutput(f, "True", "get", "node", f.NodeName, "-o", `jsonpath={.status.conditions[?(@.type=="Ready")].status}`)
}

// awaitLinkDown checks the reason, because the status is False or Unknown, depending on how long the outage has lasted.
func awaitLinkDown(f *framework.Fixture) {
	f.Helper()
	awaitOutput(f, "HostLinkDown", "get", "node", f.NodeName, "-o", `jsonpath={.status.conditions[?(@.type=="Ready")].reason}`)
}

// awaitAddressType waits until the fixture's Node has one address, of this type.
func awaitAddressType(f *framework.Fixture, want string) {
	f.Helper()
	awaitOutput(f, want, "get", "node", f.NodeName, "-o", "jsonpath={.status.addresses[*].type}")
}

// awaitLogsAndExec needs a pod that has logged "running".
func awaitLogsAndExec(f *framework.Fixture, pod string) {
	f.Helper()
	awaitOutput(f, "running", "logs", pod)
	awaitOutput(f, pod, "exec", pod, "--", "hostname")
}

// createCRD serves a cluster-scoped resource of any content in version v1.
func createCRD(f *framework.Fixture, group, plural, kind string) {
	f.Helper()
	_, err := f.TryKubectl(strings.NewReader(fmt.Sprintf(`
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: %[2]s.%[1]s}
spec:
  group: %[1]s
  scope: Cluster
  names: {plural: %[2]s, kind: %[3]s}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
`, group, plural, kind)), "create", "-f", "-")
	framework.Must(f.T, err)
	awaitOutput(f, plural+"."+group, "api-resources", "--api-group", group, "-o", "name")
}
