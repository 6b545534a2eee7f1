// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodes

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/chart"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// The chart's ConfigMaps.
const (
	ciliumConfig     = "cilium-config"
	masqueradeConfig = "ip-masq-agent"
)

// ciliumSources returns the directory of the pinned Go module, which also has the chart and the BPF sources.
func ciliumSources(ctx context.Context, cluster *testbed.Cluster) (string, error) {
	if _, err := os.Stat(filepath.Join(cluster.Bin(), "cilium-agent")); err != nil {
		return "", fmt.Errorf("%w: run make e2e-cilium", err)
	}
	return cluster.PartSources(ctx, "cilium", "github.com/cilium/cilium")
}

// values returns the chart's values in the form of --set.
func (c cilium) values(hosts []*testbed.Host) ([]string, error) {
	var cidrs []string
	for _, host := range hosts {
		cidrs = append(cidrs, host.PodCIDR().String())
	}
	values := []string{
		"hubble.enabled=false",
		"ipam.operator.clusterPoolIPv4PodCIDRList={" + strings.Join(cidrs, ",") + "}",
		fmt.Sprint("ipam.operator.clusterPoolIPv4MaskSize=", hosts[0].PodCIDR().Bits()),
	}
	switch c.mode {
	case CiliumDefault:
		return values, nil
	case CiliumWithoutKubeProxy:
		return append(values, "kubeProxyReplacement=true", "bpf.masquerade=true"), nil
	case CiliumNative:
		return append(values, "kubeProxyReplacement=true", "bpf.masquerade=true", "routingMode=native", "autoDirectNodeRoutes=true",
			"ipv4NativeRoutingCIDR="+covering(hosts[0].PodCIDR(), hosts[1].PodCIDR()).String(),
			"devices={eth0,tombolo-gw}", "ipMasqAgent.enabled=true", "ipMasqAgent.config.masqLinkLocal=true",
			"ipMasqAgent.config.nonMasqueradeCIDRs={"+testbed.TomboloPool().String()+"}"), nil
	default:
		return nil, fmt.Errorf("mode %q: must be %s, %s or %s", c.mode, CiliumDefault, CiliumWithoutKubeProxy, CiliumNative)
	}
}

// covering returns the smallest CIDR that contains both.
func covering(a, b netip.Prefix) netip.Prefix {
	for !a.Contains(b.Addr()) {
		a = netip.PrefixFrom(a.Addr(), a.Bits()-1).Masked()
	}
	return a
}

// applyChart creates the chart's objects except for its workloads, and writes the configuration that their pods would mount.
func (c cilium) applyChart(ctx context.Context, hosts []*testbed.Host) error {
	values, err := c.values(hosts)
	if err != nil {
		return err
	}
	manifests, err := chart.Helm(ctx, "template", "cilium", filepath.Join(c.sources, "install", "kubernetes", "cilium"),
		"--namespace", metav1.NamespaceSystem, "--set", strings.Join(values, ","))
	if err != nil {
		return err
	}
	objects, err := chart.Objects(manifests)
	if err != nil {
		return err
	}
	var kept bytes.Buffer
	for _, object := range objects {
		switch object.GetKind() {
		case "Namespace", "ConfigMap", "ServiceAccount", "ClusterRole", "ClusterRoleBinding", "Role", "RoleBinding":
			if err := json.NewEncoder(&kept).Encode(object); err != nil {
				return err
			}
		}
	}
	create := c.cluster.KubectlCommand(ctx, "create", "--filename=-")
	create.Stdin = &kept
	if out, err := create.CombinedOutput(); err != nil {
		return fmt.Errorf("creating its objects: %w\n%s", err, out)
	}
	if c.mode == CiliumNative {
		if err := c.writeConfig(ctx, masqueradeConfig); err != nil {
			return err
		}
	}
	return c.writeConfig(ctx, ciliumConfig)
}

// configDir has one file for each key of a ConfigMap.
func (c cilium) configDir(name string) string { return filepath.Join(c.cluster.StateDir(), name) }

func (c cilium) writeConfig(ctx context.Context, name string) error {
	config, err := c.cluster.Client().CoreV1().ConfigMaps(metav1.NamespaceSystem).Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return err
	}
	if err := os.Mkdir(c.configDir(name), 0o755); err != nil {
		return err
	}
	for key, value := range config.Data {
		if err := os.WriteFile(filepath.Join(c.configDir(name), key), []byte(value), 0o644); err != nil {
			return err
		}
	}
	return nil
}
