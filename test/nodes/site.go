// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodes

import (
	"context"
	"fmt"
	"net/netip"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// directCounter counts the VXLAN packets that reach a host with a TCP SYN over IPv4 inside. The offsets are in bits from the UDP header.
const directCounter = `table inet testbed-site {
	chain count { type filter hook input priority 0; udp dport 8470 @th,312,8 6 @th,504,8 2 counter; }
}`

// joinSite adds the consent of both owners to the node's flags, and starts to count the host's direct connections.
func (n *Node) joinSite(ctx context.Context) error {
	n.args = append(n.args, "--node-labels=tombolo.dev/site=testbed")
	n.hostArgs = append(n.hostArgs, "--site-cidr="+netip.PrefixFrom(n.Host.Address(), 24).Masked().String())
	_, err := n.Host.ExecInNetwork(ctx, "sh", "-c", `echo "$1" | nft -f -`, "sh", directCounter)
	return err
}

// DirectConnections returns how many TCP connections a host of a pair with [PairOptions.Site] has received from the other host without
// the link. It fails if there are none, or if the direct path has been blocked.
func DirectConnections(ctx context.Context, cluster *testbed.Cluster, name string) (count int, err error) {
	out, err := cluster.Host(name).ExecInNetwork(ctx, "nft", "list", "table", "inet", "testbed-site")
	if err != nil {
		return 0, err
	}
	_, counter, _ := strings.Cut(out, "counter packets ")
	if _, err := fmt.Sscan(counter, &count); err != nil || count == 0 {
		return 0, fmt.Errorf("host %s has received no direct connection:\n%s", name, out)
	}
	events, err := cluster.Client().CoreV1().Events(metav1.NamespaceAll).List(ctx,
		metav1.ListOptions{FieldSelector: "reason=DirectPathBlocked,involvedObject.name=" + name})
	if err == nil && len(events.Items) > 0 {
		err = fmt.Errorf("host %s has fallen back to the link: %s", name, events.Items[0].Message)
	}
	return count, err
}
