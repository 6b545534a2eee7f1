// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/tombolo-dev/tombolo/internal/feature/prepull"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/soak/journal"
)

const (
	// sabotageLimit replaces the convergence limit, because most checks wait in vain.
	sabotageLimit = 45 * time.Second
	// idleConnections each cost their server a goroutine, a file descriptor and two buffers.
	idleConnections = 900

	// breakContainers starts the main process of pod $0 a second time, and stops its container without the node.
	breakContainers = `id=$(crictl ps --quiet --label "io.kubernetes.pod.name=$0")
! crictl exec "$id" /workload serve
crictl stop --timeout 5 "$id"`
	// breakDisk writes the Secret $1 to the disk $0, and removes a file of the owner.
	breakDisk = `echo "$1" >"$0/leaked"; rm ` + ownerLog
	// leaveObjects leaves an object of each of leftKinds. $0 is the configuration of a sandbox.
	leaveObjects = `crictl runp "$0"
mount -t tmpfs left /mnt
cgroup=$(find /sys/fs/cgroup -type d -name kubepods -print -quit)
mkdir "${cgroup:?}/left"
ip rule add to 192.0.2.1 table 101
ip route add blackhole 192.0.2.1 table 101`
)

var leftKinds = []string{"sandbox", "mount", "cgroup", "rule", "route"}

// runSabotage breaks every check on the real parts, and returns nil if every check fails. The workloads were created at begin.
func (r *run) runSabotage(ctx context.Context, base baseline, begin time.Time) error {
	r.report.logf("sabotaging")
	if err := errors.Join(r.sabotageShop(ctx), r.sabotagePods(ctx)); err != nil {
		return err
	}
	r.limit = sabotageLimit
	// An agent that runs on the hosts cannot be replaced on a blocked one.
	agent := nodes.AgentStandIn(blockNamespace, agentName, nodes.RunOnHosts)
	if err := r.blockHost(ctx, fault{kind: faultBlock}, agent); err != nil {
		return err
	}
	// The link is down when the checks expect it to be up.
	var err error
	cutErr := r.edge[0].cutLink(func() {
		r.checkConvergence(ctx)
		r.requireTraffic(ctx, "with a cut link")
		err = r.checkPodStarts(ctx)
	})
	if err := errors.Join(err, cutErr, r.checkDatabase(ctx, begin), r.checkSecrecy(ctx), r.checkConnections(begin)); err != nil {
		return err
	}
	// The driver cannot delete the idle machine.
	r.cloud.failing.Add(1)
	if err := r.deleteWorkloads(ctx); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if err := r.sabotageHost(ctx, r.edge[1]); err != nil {
		return err
	}
	if err := errors.Join(r.checkBaseline(ctx, base), r.checkContainers(), r.checkShop(), r.report.requireAllFailed()); err != nil {
		return err
	}
	for _, kind := range leftKinds {
		if !strings.Contains(r.report.err().Error(), "\t"+kind+" ") {
			return fmt.Errorf("the check for leftovers missed the %s", kind)
		}
	}
	r.report.logf("PASS: each of the %d checks has failed", len(allChecks))
	return nil
}

// sabotageShop releases an image to pods that lack the annotation.
func (r *run) sabotageShop(ctx context.Context) error {
	_, err := r.cluster.Kubectl(ctx, "annotate", "pods", "--namespace", r.namespace, "--selector", labelApp+"="+appShop, prepull.Annotation+"-")
	if err := errors.Join(err, r.releaseShop(ctx)); err != nil {
		return err
	}
	return await(ctx, r.limit, func() error { return r.controllersSettled(ctx) })
}

func (r *run) sabotagePods(ctx context.Context) error {
	kubectl := func(args ...string) error {
		return errorOf(r.cluster.Kubectl(ctx, append(args, "--namespace", r.namespace)...))
	}
	host, disk := r.edge[1].host, r.edge[1].disk
	corrupt := filepath.Join(string(r.journal), journal.CorruptFile)
	err := errors.Join(
		os.WriteFile(corrupt, nil, 0o644),
		errorOf(host.Exec(ctx, "sh", "-ec", breakContainers, sentinel(1))),
		errorOf(host.Exec(ctx, "sh", "-ec", breakDisk, disk.path(), r.secret)),
		kubectl("delete", "pod", sentinel(0), "--force"),
		// The database restarts without its data.
		errorOf(host.Exec(ctx, "sh", "-ec", `rm -r "$0"/tombolo/pods/*/volumes/*/extra/etcd
crictl stop "$(crictl ps --quiet --label "io.kubernetes.pod.name=$1")"`, disk.path(), appDatabase)),
	)
	if err != nil {
		return err
	}
	// The patch succeeds once the stopped container has restarted.
	err = await(ctx, r.limit, func() error {
		const count = "/status/containerStatuses/0/restartCount"
		return kubectl("patch", "pod", sentinel(1), "--subresource=status", "--type=json",
			fmt.Sprintf(`--patch=[{"op": "test", "path": %q, "value": 1}, {"op": "replace", "path": %[1]q, "value": 0}]`, count))
	})
	return errors.Join(err, os.Remove(corrupt))
}

// sabotageHost leaves objects on a host, and holds connections to its process until the context ends.
func (r *run) sabotageHost(ctx context.Context, m *machine) error {
	config, err := m.writeSandboxConfig("left")
	if err != nil {
		return err
	}
	if _, err := m.host.Exec(ctx, "sh", "-ec", leaveObjects, config); err != nil {
		return err
	}
	for range idleConnections {
		go holdConnection(ctx, netip.AddrPortFrom(m.host.Address(), metricsPort))
	}
	return nil
}

// holdConnection sends a request every few seconds, so that the server keeps the connection.
func holdConnection(ctx context.Context, server netip.AddrPort) {
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", server.String())
	if err != nil {
		return // the checks then miss the sabotage
	}
	defer conn.Close()
	every(ctx, 30*time.Second, func() { fmt.Fprint(conn, "GET / HTTP/1.1\r\nHost: soak\r\n\r\n") })
}
