// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package clusters

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/tombolo-dev/tombolo/test/chart"
	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testpool"
	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	// agent is the name of the workload that has an agent on the worker, and the value of each agent's label.
	agent = "konnectivity-agent"
	// workloadLabel selects the pods of one workload.
	workloadLabel = "example.com/workload"
)

const konnectivitySelector = `apiVersion: apiserver.k8s.io/v1beta1
kind: EgressSelectorConfiguration
egressSelections:
  - name: cluster
    connection: {proxyProtocol: GRPC, transport: {uds: {udsName: %q}}}
`

// konnectivityCluster has a worker and a host, which its API server reaches only through Konnectivity. The fixture's node is the host's.
type konnectivityCluster struct {
	*framework.Fixture
	worker    *framework.Fixture
	agentPort int
}

// startKonnectivityCluster starts the agent's DaemonSet as in k0s, installs the README's release with more arguments, and adds a host.
func startKonnectivityCluster(t *testing.T, helmArgs ...string) *konnectivityCluster {
	t.Helper()
	dir := t.TempDir()
	socket, config := filepath.Join(dir, "proxy"), filepath.Join(dir, "egress.yaml")
	framework.Must(t, os.WriteFile(config, fmt.Appendf(nil, konnectivitySelector, socket), 0o600))
	env := framework.NewEnvironment(t, testbed.Options{APIServerFlags: []string{"--egress-selector-config-file=" + config}})
	agentPort := startProxyServer(t, env.Cluster, socket)
	worker, err := nodes.StartClusterNetwork(t.Context(), env.Cluster)
	framework.Must(t, err)
	machine := testpool.StartSSHMachine(t, env, hostNode)
	c := &konnectivityCluster{Fixture: machine.Fixture, agentPort: agentPort}
	c.worker = framework.NewFixture(t, env.AttachNode(t, nodes.Worker, worker.Host))
	c.worker.ImportImage(t, framework.TomboloImage)
	c.worker.ImportImage(t, framework.KonnectivityImage)
	c.ImportImage(t, framework.KonnectivityImage)
	framework.DiagnoseREADMEInstall(t, env)

	// As at a real site, the host has no way to the kubelets.
	_, err = worker.Host.Exec(t.Context(), "iptables", "-I", "INPUT", "-s", c.Host.Address().String(), "-p", "tcp", "--dport", "10250", "-j", "REJECT")
	framework.Must(t, err)
	c.createDaemonSet(agent, c.agentTemplate(agent, "k8s-app"))
	c.worker.AwaitPodReady(c.worker.CreatePod(c.worker.NewPod("ordinary", "echo running; exec sleep 1d")))
	c.awaitDaemonSet(agent, 1)
	_, err = chart.Helm(t.Context(), append(framework.READMEInstall(t, env), helmArgs...)...)
	framework.Must(t, err)
	_, err = machine.Add()
	framework.Must(t, err)
	c.awaitDaemonSet(agent, 2)
	return c
}

// startProxyServer returns the port for the agents. The server has the default strategy, which picks an agent at random.
func startProxyServer(t *testing.T, cluster *testbed.Cluster, socket string) (agentPort int) {
	t.Helper()
	freePort := func() int {
		port, err := cluster.FreePort()
		framework.Must(t, err)
		return port
	}
	cert, key, err := cluster.ServingCert("konnectivity", cluster.Address())
	framework.Must(t, err)
	agentPort = freePort()
	_, err = cluster.Run("proxy-server", cluster.Command(context.WithoutCancel(t.Context()), "proxy-server",
		"--uds-name="+socket, "--server-port=0", "--cluster-cert="+cert, "--cluster-key="+key,
		"--agent-bind-address="+cluster.Address().String(), "--agent-port="+strconv.Itoa(agentPort),
		"--admin-bind-address=127.0.0.1", "--admin-port="+strconv.Itoa(freePort()),
		"--health-bind-address=127.0.0.1", "--health-port="+strconv.Itoa(freePort())))
	framework.Must(t, err)
	return agentPort
}

// run runs a subtest.
func (c *konnectivityCluster) run(name string, test func(*konnectivityCluster)) {
	c.Run(name, func(t *testing.T) {
		test(&konnectivityCluster{Fixture: c.Subtest(t), worker: c.worker.Subtest(t), agentPort: c.agentPort})
	})
}

// system runs kubectl in kube-system.
func (c *konnectivityCluster) system(args ...string) string {
	c.Helper()
	return c.Kubectl(append([]string{"-n", metav1.NamespaceSystem}, args...)...)
}

// agentTemplate returns an agent that tolerates all taints, and is ready while it is connected.
func (c *konnectivityCluster) agentTemplate(workload, labelKey string) v1.PodTemplateSpec {
	connected := v1.ProbeHandler{HTTPGet: &v1.HTTPGetAction{Path: "/readyz", Port: intstr.FromInt32(8093)}}
	return v1.PodTemplateSpec{
		Labels: map[string]string{workloadLabel: workload, labelKey: agent},
		Spec: v1.PodSpec{
			Tolerations:                   []v1.Toleration{{Operator: v1.TolerationOpExists}},
			TerminationGracePeriodSeconds: new(int64(1)),
			Containers: []v1.Container{{
				Name:  "main",
				Image: images.ProxyAgent,
				Args: []string{
					"--ca-cert=/var/run/secrets/kubernetes.io/serviceaccount/ca.crt",
					"--proxy-server-host=" + c.Env.Cluster.Address().String(), "--proxy-server-port=" + strconv.Itoa(c.agentPort),
				},
				ReadinessProbe: &v1.Probe{ProbeHandler: connected, PeriodSeconds: 1},
			}},
		},
	}
}

func selectWorkload(name string) *metav1.LabelSelector {
	return &metav1.LabelSelector{MatchLabels: map[string]string{workloadLabel: name}}
}

func (c *konnectivityCluster) createDaemonSet(name string, template v1.PodTemplateSpec) {
	c.Helper()
	_, err := c.Client().AppsV1().DaemonSets(metav1.NamespaceSystem).Create(c.Context(), &appsv1.DaemonSet{
		Name: name,
		Spec: appsv1.DaemonSetSpec{Selector: selectWorkload(name), Template: template},
	}, metav1.CreateOptions{})
	framework.Must(c.T, err)
}

func (c *konnectivityCluster) awaitDaemonSet(name string, nodeCount int) {
	c.Helper()
	poll.Eventually(c.T, framework.Timeout, "the rollout of DaemonSet "+name, func() error {
		set, err := c.Client().AppsV1().DaemonSets(metav1.NamespaceSystem).Get(c.Context(), name, metav1.GetOptions{})
		if err != nil {
			return err
		}
		return nodes.CheckRolledOut(set, nodeCount)
	})
}

// awaitPods waits until a workload has exactly count pods on a node, all of them ready.
func (c *konnectivityCluster) awaitPods(workload, node string, count int) (pods []v1.Pod) {
	c.Helper()
	options := metav1.ListOptions{LabelSelector: workloadLabel + "=" + workload, FieldSelector: "spec.nodeName=" + node}
	poll.Eventually(c.T, framework.Timeout, fmt.Sprintf("%d ready pods of %s on %s", count, workload, node), func() error {
		list, err := c.Client().CoreV1().Pods(metav1.NamespaceSystem).List(c.Context(), options)
		if err != nil {
			return err
		}
		if pods = list.Items; len(pods) != count {
			return fmt.Errorf("there are %d pods", len(pods))
		}
		for i := range pods {
			if err := framework.PodReady(&pods[i]); err != nil {
				return err
			}
		}
		return nil
	})
	return pods
}

// expectOnHost returns the pod of a DaemonSet on the host, and checks whether it has been started.
func (c *konnectivityCluster) expectOnHost(daemonSet string, started bool) *v1.Pod {
	c.Helper()
	pod := &c.awaitPods(daemonSet, hostNode, 1)[0]
	running := len(c.RunningContainers(c.T, pod.UID)) > 0
	if running != started || (pod.Status.Reason == "NetworkAgentNotRun") == started {
		c.Errorf("pod %s has the reason %q and a running container: %t, want started: %t", pod.Name, pod.Status.Reason, running, started)
	}
	return pod
}

// awaitWarning returns the message of a pod's Warning event.
func (c *konnectivityCluster) awaitWarning(pod *v1.Pod) (message string) {
	c.Helper()
	options := metav1.ListOptions{FieldSelector: "type=Warning,reason=KonnectivityAgentOnHost,involvedObject.uid=" + string(pod.UID)}
	poll.Eventually(c.T, framework.Timeout, "a Warning event of pod "+pod.Name, func() error {
		list, err := c.Client().CoreV1().Events(pod.Namespace).List(c.Context(), options)
		if err != nil {
			return err
		}
		if len(list.Items) == 0 {
			return poll.ErrNotYet
		}
		message = list.Items[0].Message
		return nil
	})
	return message
}

// statusCommand returns the command that kubectl tombolo status prints after a subject, or "".
func (c *konnectivityCluster) statusCommand(subject string, args ...string) string {
	c.Helper()
	out, _ := c.Plugin(append([]string{"status"}, args...)...) // the node's own checks can fail
	_, rest, _ := strings.Cut(out, subject)
	return commandIn(rest)
}

// commandIn returns the first kubectl command of a text, up to the end of its line.
func commandIn(text string) string {
	_, command, _ := strings.Cut(text, "run: kubectl ")
	command, _, _ = strings.Cut(command, "\n")
	return command
}

// paste runs the arguments of a printed kubectl command in a shell.
func (c *konnectivityCluster) paste(command string) {
	c.Helper()
	if command == "" {
		c.Fatal("no command was printed")
	}
	kubectl := filepath.Join(c.Env.Cluster.Bin(), "kubectl")
	shell := exec.CommandContext(c.Context(), "sh", "-c", kubectl+" --kubeconfig "+c.Env.Cluster.Kubeconfig()+" "+command)
	if out, err := shell.CombinedOutput(); err != nil {
		c.Fatalf("kubectl %s: %v: %s", command, err, out)
	}
}

// cutLink drops the host's packets to the worker until the test ends. The host still reaches the proxy server.
func (c *konnectivityCluster) cutLink() {
	c.Helper()
	worker := singleAddress(c.worker.Host).String()
	_, err := c.Host.Exec(c.Context(), "ip", "route", "add", "blackhole", worker)
	framework.Must(c.T, err)
	c.Cleanup(func() {
		_, err := c.Host.Exec(context.WithoutCancel(c.Context()), "ip", "route", "del", "blackhole", worker)
		framework.Must(c.T, err)
	})
	awaitLinkDown(c.Fixture)
}
