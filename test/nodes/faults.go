// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodes

import (
	"context"
	"errors"
	"fmt"
	"net/url"
)

// PowerOff ends the node and its pods without a FIN or a reset.
func (o *Ordinary) PowerOff(ctx context.Context) error { return o.Host.PowerOff(ctx) }

// PowerOn boots the node after PowerOff. It does not wait for the Node, so it needs no API server.
func (o *Ordinary) PowerOn(ctx context.Context) error {
	if err := o.Host.PowerOn(ctx); err != nil {
		return err
	}
	if err := errors.Join(o.routeToPeer(ctx), o.Host.StartContainerd(ctx)); err != nil {
		return err
	}
	if _, err := StartKubeProxy(ctx, o.cluster, o.Host); err != nil {
		return err
	}
	return o.StartKubelet(ctx)
}

// StopKubelet stops only the kubelet. The pods and kube-proxy keep running.
func (o *Ordinary) StopKubelet(ctx context.Context) error { return o.kubelet.Stop(ctx) }

// StartKubelet undoes StopKubelet, without waiting for the Node.
func (o *Ordinary) StartKubelet(ctx context.Context) error {
	o.kubelet = &Node{Kind: Kubelet, Host: o.Host, cluster: o.cluster, args: o.args}
	return o.kubelet.startKubelet(ctx)
}

// Drain cordons the node, evicts the pods that match a label selector, and waits until they are gone.
func (o *Ordinary) Drain(ctx context.Context, selector string) error {
	_, err := o.cluster.Kubectl(ctx, "drain", o.Name(), "--pod-selector="+selector,
		"--ignore-daemonsets", "--delete-emptydir-data", "--timeout="+readyTimeout.String())
	return err
}

// Uncordon lets the scheduler use the node again after Drain.
func (o *Ordinary) Uncordon(ctx context.Context) error {
	_, err := o.cluster.Kubectl(ctx, "uncordon", o.Name())
	return err
}

// A Partition selects the packets that a node loses, in both directions.
type Partition string

// The partitions.
const (
	// FromAPIServer cuts the node and its pods off the API server. They still reach the hosts and the other pods.
	FromAPIServer Partition = "from the API server"
	// ExceptPodsToAPIServer cuts off the kubelet, the hosts and the other worker. The node's pods still reach the API server.
	ExceptPodsToAPIServer Partition = "except between its pods and the API server"
	// FromEverything leaves only the traffic within the node.
	FromEverything Partition = "from everything"
)

// partitionChains names the chains of partitionTable for the node's own packets, and for those that it forwards.
var partitionChains = map[Partition]struct{ own, forwarded string }{
	FromAPIServer:         {"drop_api", "drop_api"},
	ExceptPodsToAPIServer: {"drop_all", "keep_api"},
	FromEverything:        {"drop_all", "drop_all"},
}

// partitionTable is formatted with the API server's address and port, and an entry of partitionChains.
const partitionTable = `table ip testbed-partition {
	chain drop_all { iifname eth0 drop; oifname eth0 drop; }
	chain drop_api { ip daddr %[1]s tcp dport %[2]s drop; ip saddr %[1]s tcp sport %[2]s drop; ip saddr %[1]s tcp dport 10250 drop; }
	chain keep_api { ip daddr %[1]s tcp dport %[2]s accept; ip saddr %[1]s tcp sport %[2]s accept; jump drop_all; }
	chain input { type filter hook input priority -1; jump %[3]s; }
	chain output { type filter hook output priority -1; jump %[3]s; }
	chain forward { type filter hook forward priority -1; jump %[4]s; }
}`

// Partition drops packets silently until Reconnect.
func (o *Ordinary) Partition(ctx context.Context, p Partition) error {
	chains, known := partitionChains[p]
	if !known {
		return fmt.Errorf("the partition %q is unknown", p)
	}
	server, err := url.Parse(o.cluster.Server())
	if err != nil {
		return err
	}
	_, err = o.Host.ExecInNetwork(ctx, "nft", fmt.Sprintf(partitionTable, server.Hostname(), server.Port(), chains.own, chains.forwarded))
	return err
}

// Reconnect undoes Partition.
func (o *Ordinary) Reconnect(ctx context.Context) error {
	_, err := o.Host.ExecInNetwork(ctx, "nft", "delete table ip testbed-partition")
	return err
}
