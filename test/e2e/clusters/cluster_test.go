// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package clusters

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/chart"
	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/repo"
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
	*framework.Fixture
	controlPlane *testbed.Host
	workers      []*testbed.Host
	ssh          *testbed.SSHServer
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
	f, ssh := startMachine(t, env, hostNode)
	t.Cleanup(func() {
		if !t.Failed() {
			return
		}
		for _, args := range []string{"get nodes,pods -A -o wide", "get events -A", "-n tombolo logs --tail=60 " + slotPod} {
			out, err := env.Cluster.Kubectl(context.Background(), strings.Fields(args)...)
			framework.Diagnosef(t, "$ kubectl %s\n%s%v", args, out, err)
		}
	})
	return &kubeadmCluster{Fixture: f, controlPlane: hosts[0], workers: hosts[1:], ssh: ssh}
}

// startMachine starts a machine with an SSH server, and returns a fixture for the Node that it will become.
func startMachine(t *testing.T, env *framework.Environment, node string) (*framework.Fixture, *testbed.SSHServer) {
	t.Helper()
	machine, err := env.Cluster.AddHost(t.Context(), "machine-"+node, testbed.HostOptions{Bare: true})
	framework.Must(t, err)
	framework.Must(t, machine.PrepareForInstaller(t.Context()))
	ssh, err := machine.StartSSH(t.Context())
	framework.Must(t, err)
	return framework.NewFixture(t, env.AttachNode(t, node, machine)), ssh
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

// documentedHelm returns the arguments of a page's first helm command that has the verb and the text, with the repository's chart.
func documentedHelm(t *testing.T, env *framework.Environment, page, verb, text string) []string {
	t.Helper()
	content, err := os.ReadFile(repo.Path(page))
	framework.Must(t, err)
	unwrapped := strings.NewReplacer("\\\n", "", "'", "").Replace(string(content))
	command := regexp.MustCompile(`helm ` + verb + ` tombolo \S+ --version \S+(.*` + regexp.QuoteMeta(text) + `.*)`).FindStringSubmatch(unwrapped)
	if command == nil {
		t.Fatalf("%s has no helm %s command with %s", page, verb, text)
	}
	return append([]string{verb, "tombolo", framework.ChartPath(), "--kubeconfig", env.Cluster.Kubeconfig()}, strings.Fields(command[1])...)
}

// installAsTheREADME runs the README's helm install with the repository's chart and the imported image.
func (c *kubeadmCluster) installAsTheREADME() {
	args := documentedHelm(c.T, c.Env, "README.md", "install", "platform=auto")
	args = append(args, "--values", "testdata/short-release.yaml")
	notes, err := chart.RunHelm(c.Context(), c.helm, append(args, "--set", "image.pullPolicy=Never,image.tag="+framework.ImageVersion)...)
	framework.Must(c.T, err)
	c.Log(notes)
}

// plugin runs kubectl tombolo, and returns all of its output.
func (c *kubeadmCluster) plugin(args ...string) (string, error) {
	cmd := c.Env.Cluster.KubectlCommand(c.Context(), append([]string{"tombolo"}, args...)...)
	cmd.Env = append(cmd.Env, "PATH="+framework.KubectlPluginDir(c.T)+":"+os.Getenv("PATH"))
	out, err := cmd.CombinedOutput()
	c.Logf("$ kubectl tombolo %s\n%s", strings.Join(args, " "), out)
	return string(out), err
}

func (c *kubeadmCluster) add(flags ...string) (string, error) {
	destination := testbed.SSHUser + "@" + c.Host.Address().String()
	args := []string{"add", destination, "-F", os.DevNull, "-i", c.ssh.KeyFile, "-o", "UserKnownHostsFile=" + c.ssh.KnownHosts}
	return c.plugin(append(args, flags...)...)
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

func awaitReadyCondition(f *framework.Fixture, want v1.ConditionStatus) {
	f.Helper()
	awaitOutput(f, string(want), "get", "node", f.NodeName, "-o", `jsonpath={.status.conditions[?(@.type=="Ready")].status}`)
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
