// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build addons

package addons

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/vm"
)

const vmNode = "debian"

// vmKubeletConfig taints the node, so that only the pods under test run on its emulated CPU.
const vmKubeletConfig = `apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication:
  x509: {clientCAFile: /opt/vm/ca.crt}
tlsCertFile: /etc/kubelet.crt
tlsPrivateKeyFile: /etc/kubelet.key
cgroupDriver: systemd
registerWithTaints: [{key: example.com/emulated, effect: NoSchedule}]
`

// vmSetup is formatted with the default gateway, the worker's pod CIDR, the worker's address and the machine's address.
const vmSetup = `set -e
modprobe --all nf_conntrack br_netfilter
ip route replace default via %s
ip route add %s via %s
ctr --namespace k8s.io images import /opt/vm/addons.tar
systemd-run --unit kubelet /opt/vm/kubelet --kubeconfig /opt/vm/kubelet.conf --config /opt/vm/kubelet.yaml --node-ip %s
systemd-run --unit kube-proxy /opt/vm/kube-proxy --kubeconfig /opt/vm/kube-proxy.conf
`

// startVMNode boots the machine of an ordinary node with Debian's kernel. It has additional Debian packages, and images besides Tombolo's.
func (c cluster) startVMNode(packages []string, more ...images.Image) *vm.Machine {
	c.Helper()
	machine, err := vm.Start(c.Context(), c.bed, vm.Options{Name: vmNode, Packages: packages, Log: c.Output(), Files: []vm.File{
		{Path: "/addons.tar", Source: c.archive(append(more, images.Tombolo(c.binary(), imageTag))...)},
		{Path: "/ca.crt", Source: c.bed.CAFile()},
		{Path: "/kubelet", Mode: 0o755, Source: filepath.Join(c.bed.Bin(), "kubelet")},
		{Path: "/kubelet.conf", Data: c.portableKubeconfig("system:node:"+vmNode, "system:nodes")},
		{Path: "/kubelet.yaml", Data: vmKubeletConfig},
		{Path: "/kube-proxy", Mode: 0o755, Source: filepath.Join(c.bed.Bin(), "kube-proxy")},
		{Path: "/kube-proxy.conf", Data: c.portableKubeconfig("system:kube-proxy")},
	}})
	c.must(err)
	c.Cleanup(func() {
		if c.Failed() {
			ctx, cancel := context.WithTimeout(context.Background(), timeout)
			defer cancel()
			c.Log(machine.Run(ctx, "journalctl --unit kubelet --unit kube-proxy --lines 40 --no-pager; ip route"))
		}
	})
	return machine
}

// joinVMNode starts the kubelet and kube-proxy on a machine from startVMNode.
func (c cluster) joinVMNode(machine *vm.Machine) {
	c.Helper()
	ctx := c.Context()
	cert, key, err := c.bed.ServingCert(vmNode, machine.Address())
	c.must(err)
	c.must(machine.Put(ctx, vm.File{Path: "/etc/kubelet.crt", Data: c.readFile(cert)}))
	c.must(machine.Put(ctx, vm.File{Path: "/etc/kubelet.key", Mode: 0o600, Data: c.readFile(key)}))
	_, err = c.worker.Exec(ctx, "ip", "route", "add", machine.PodCIDR().String(), "via", machine.Address().String())
	c.must(err)
	gateway := c.bed.Host("internet").Address()
	_, err = machine.Run(ctx, fmt.Sprintf(vmSetup, gateway, c.worker.PodCIDR(), c.worker.Address(), machine.Address()))
	c.must(err)
	c.await(" Ready ", "get", "node", vmNode)
}

// portableKubeconfig returns the text of a kubeconfig that refers to no file.
func (c cluster) portableKubeconfig(user string, groups ...string) string {
	c.Helper()
	file, err := c.bed.UserKubeconfig(user, groups...)
	c.must(err)
	return c.kubectl("config", "view", "--flatten", "--kubeconfig", file)
}
