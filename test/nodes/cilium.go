// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodes

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// A CiliumMode is a configuration of Cilium.
type CiliumMode string

// The modes.
const (
	// CiliumDefault has the defaults of Cilium's chart, and runs beside kube-proxy.
	CiliumDefault CiliumMode = "default"
	// CiliumWithoutKubeProxy has kubeProxyReplacement and bpf.masquerade.
	CiliumWithoutKubeProxy CiliumMode = "without-kube-proxy"
	// CiliumNative also routes between the nodes without VXLAN, and has the manual's values for outside clients.
	CiliumNative CiliumMode = "native"
)

// ciliumTimeout allows for the compilation of the agent's BPF programs on a busy machine.
const ciliumTimeout = 5 * time.Minute

// confineCilium makes the host's sysctls read-only, except for those of its network namespace. Otherwise the agent would change
// kernel.timer_migration for the whole machine, and set kernel.unprivileged_bpf_disabled to a value that only a reboot clears. It only
// warns when these writes fail.
const confineCilium = `mount --bind /proc/sys/net /proc/sys/net
mount --rbind /proc/sys /proc/sys
mount -o remount,bind,ro /proc/sys`

// installCilium gives the host what the agent's pod has: clang, a writable copy of the BPF sources in $1, and the pods' network namespaces,
// which containerd keeps in $2. The bpffs is a new instance, so the pinned programs are released with the host.
const installCilium = `mount -t bpf bpf /sys/fs/bpf
mkdir -p /var/lib/cilium
mount -t tmpfs tmpfs /var/lib/cilium
cp -r "$1" /var/lib/cilium/bpf
mkdir /var/lib/cilium/bin
clang=$(command -v clang-19)
ln -s "$clang" /var/lib/cilium/bin/clang
mkdir -p "$2" /run/cilium
ln -s "$2" /run/cilium/netns`

// cilium is an installation of Cilium in a cluster.
type cilium struct {
	cluster *testbed.Cluster
	mode    CiliumMode
	// sources is the directory of Cilium's Go module.
	sources string
}

// StartCilium is [StartClusterNetwork] for an IPv4 cluster whose CNI is Cilium. It returns [Worker] and [SecondWorker] when both are Ready
// and resolve names. It needs the set of parts "cilium", Helm, and a machine that has cgroup v2, possibly beside v1.
//
// Cilium has the configuration and the permissions that its chart renders. The agents and the operator are processes on the hosts, and
// Envoy and Hubble do not run. The chart's DaemonSet must never run on a testbed: its init containers enter the namespaces of PID 1,
// which are the machine's. To inspect an agent, run cilium-dbg on its host.
//
// Each agent attaches its cgroup programs to the cgroup of its host, and can write only the sysctls of the host's network namespaces.
func StartCilium(ctx context.Context, cluster *testbed.Cluster, mode CiliumMode) ([]*Node, error) {
	sources, err := ciliumSources(ctx, cluster)
	if err != nil {
		return nil, err
	}
	c := cilium{cluster: cluster, mode: mode, sources: sources}
	var hosts []*testbed.Host
	for _, name := range []string{Worker, SecondWorker} {
		host, err := c.addHost(ctx, name)
		if err != nil {
			return nil, err
		}
		hosts = append(hosts, host)
	}
	if err := c.applyChart(ctx, hosts); err != nil {
		return nil, fmt.Errorf("applying Cilium's chart: %w", err)
	}
	if _, err := startCoreDNS(ctx, cluster, hosts[0]); err != nil {
		return nil, fmt.Errorf("starting CoreDNS: %w", err)
	}
	operator, err := c.run(ctx, hosts[0], "cilium-operator", "cilium-operator")
	if err != nil {
		return nil, err
	}
	// The operator assigns the pod CIDRs in the order in which the agents register.
	var workers []*Node
	for _, host := range hosts {
		n, err := c.startNode(ctx, host, operator)
		if err != nil {
			return nil, fmt.Errorf("starting node %s: %w", host.Name(), err)
		}
		workers = append(workers, n)
	}
	for _, n := range workers {
		if err := c.awaitNode(ctx, n); err != nil {
			return nil, fmt.Errorf("starting node %s: %w", n.Name(), err)
		}
	}
	return workers, nil
}

// addHost adds a host on which Cilium cannot change the machine.
func (c cilium) addHost(ctx context.Context, name string) (*testbed.Host, error) {
	host, err := c.cluster.AddHost(ctx, name, testbed.HostOptions{Internet: true, WithoutCNIConfig: true})
	if err != nil {
		return nil, err
	}
	if _, err := host.Exec(ctx, "sh", "-ec", confineCilium); err != nil {
		return nil, fmt.Errorf("confining Cilium to host %s: %w", name, err)
	}
	namespaces := filepath.Join(host.Dir(), "containerd", "state", "io.containerd.grpc.v1.cri", "netns")
	if _, err := host.Exec(ctx, "sh", "-ec", installCilium, "sh", filepath.Join(c.sources, "bpf"), namespaces); err != nil {
		return nil, fmt.Errorf("installing Cilium on host %s: %w", name, err)
	}
	return host, nil
}

// startNode starts the kubelet and the agent, and waits until the operator has assigned the pod CIDR that the testbed routes to the host.
func (c cilium) startNode(ctx context.Context, host *testbed.Host, operator *testbed.Process) (*Node, error) {
	// By default, the agent mounts cgroup v2 itself. On a machine with only cgroup v1, that mount would show the machine's root cgroup.
	cgroupRoot, _, err := host.CgroupV2()
	if err != nil {
		return nil, err
	}
	n := &Node{Kind: Kubelet, Host: host, cluster: c.cluster, args: []string{"--cluster-dns=" + ClusterDNS(c.cluster).String()}}
	if err := n.startKubelet(ctx); err != nil {
		return nil, err
	}
	agent, err := c.run(ctx, host, "cilium-agent", "cilium", "--cgroup-root="+cgroupRoot, "--procfs=/proc",
		"--ip-masq-agent-config-path="+filepath.Join(c.configDir(masqueradeConfig), "config"),
		"--write-cni-conf-when-ready="+filepath.Join(host.CNIConfDir(), "05-cilium.conflist"), "--disable-envoy-version-check")
	if err != nil {
		return nil, err
	}
	n.Processes = append(n.Processes, agent)
	err = awaitCilium(ctx, func(ctx context.Context) error { return c.checkPodCIDR(ctx, host) }, agent, operator)
	if err != nil {
		return nil, err
	}
	if c.mode != CiliumDefault {
		return n, nil
	}
	proxy, err := StartKubeProxy(ctx, c.cluster, host)
	if err != nil {
		return nil, err
	}
	n.Processes = append(n.Processes, proxy)
	return n, nil
}

// run starts a program of Cilium with the permissions of one of the chart's service accounts. Its flags override the chart's configuration.
func (c cilium) run(ctx context.Context, host *testbed.Host, program, account string, flags ...string) (*testbed.Process, error) {
	kubeconfig, err := c.cluster.UserKubeconfig("system:serviceaccount:" + metav1.NamespaceSystem + ":" + account)
	if err != nil {
		return nil, err
	}
	const withClang = `PATH=/var/lib/cilium/bin:$PATH exec "$@"`
	cmd := host.Command(context.WithoutCancel(ctx), "sh", "-c", withClang, "sh",
		program, "--config-dir="+c.configDir(ciliumConfig), "--k8s-kubeconfig-path="+kubeconfig)
	cmd.Args = append(cmd.Args, flags...)
	cmd.Env = append(cmd.Env, "K8S_NODE_NAME="+host.Name(), "CILIUM_K8S_NAMESPACE="+metav1.NamespaceSystem)
	return host.Run(program, cmd)
}

func (c cilium) checkPodCIDR(ctx context.Context, host *testbed.Host) error {
	assigned, err := c.cluster.Kubectl(ctx, "get", "ciliumnode", host.Name(), "--output=jsonpath={.spec.ipam.podCIDRs[*]}")
	if err != nil {
		return err
	}
	if assigned != host.PodCIDR().String() {
		return fmt.Errorf("the pod CIDR is %q, want %s", assigned, host.PodCIDR())
	}
	return nil
}

// awaitNode waits until the node is Ready, which needs the agent's CNI configuration, and resolves names.
func (c cilium) awaitNode(ctx context.Context, n *Node) error {
	err := awaitCilium(ctx, func(ctx context.Context) error { return CheckReady(ctx, c.cluster, n.Name()) }, n.Processes...)
	if err != nil {
		return err
	}
	return awaitClusterDNS(ctx, c.cluster, n.Host)
}

// awaitCilium waits until check returns nil, or one of the processes exits. Its error includes their logs.
func awaitCilium(ctx context.Context, check func(context.Context) error, processes ...*testbed.Process) error {
	var last error
	err := wait.PollUntilContextTimeout(ctx, time.Second, ciliumTimeout, true, func(ctx context.Context) (bool, error) {
		for _, p := range processes {
			select {
			case <-p.Done():
				return false, fmt.Errorf("%s exited", p.Name())
			default:
			}
		}
		last = check(ctx)
		return last == nil, nil
	})
	if err == nil {
		return nil
	}
	err = errors.Join(err, last)
	for _, p := range processes {
		err = fmt.Errorf("%w\nlog %s:\n%s", err, p.LogFile(), p.LogTail(10))
	}
	return err
}
