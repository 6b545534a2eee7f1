// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
)

// An inventory has one line for each object on a host.
type inventory map[string]bool

// listOnHost prints the objects of the host whose disk is $0.
const listOnHost = `crictl pods --verbose | sed -n 's/^UID: /sandbox of pod /p'
crictl ps --all --quiet | sed 's/^/container /'
ctr --namespace k8s.io tasks list --quiet | grep -vxF "$(crictl pods --quiet --name owner)" | sed 's/^/task /'
cut -d ' ' -f 5 /proc/self/mountinfo | grep -v -e /boot_id -e "$(crictl pods --quiet --name owner)" | sed 's/^/mount /'
find /sys/fs/cgroup -type d -name '*pod*-*' | sed 's/^/cgroup /'
find "$0/tombolo" "$0/log" /run/tombolo -name '*-*-*-*-*' -prune -print | sed 's/^/file /'`

// listNetwork prints the objects of a network namespace, except those of the emulated WAN.
const listNetwork = `ip -brief link | grep -v '^tb-' | sed 's/[@ ].*//; s/^/link /'
ip -4 rule | sed 's/^/rule /'
ip -4 route show table all | grep -v ' dev tb-' | sed 's/^/route /'
nft --stateless list ruleset | sed 's/^\s*/nftables /'`

// routerNamespace is the bind mount of the router's network namespace.
const routerNamespace = "/run/tombolo/router"

func (m *machine) inventory(ctx context.Context) (inventory, error) {
	root, rootErr := m.host.Root()
	objects, objectsErr := m.host.Exec(ctx, "sh", "-c", listOnHost, m.disk.path())
	network, networkErr := m.host.ExecInNetwork(ctx, "sh", "-ec", listNetwork)
	router, routerErr := m.host.ExecInNetwork(ctx, "nsenter", "--net="+filepath.Join(root, routerNamespace), "sh", "-ec", listNetwork)
	all := inventory{}
	for prefix, lines := range map[string]string{"": objects + network, "router's ": router} {
		for line := range strings.Lines(lines) {
			all[prefix+strings.TrimSpace(line)] = true
		}
	}
	return all, errors.Join(rootErr, objectsErr, networkErr, routerErr)
}

// leftovers returns the objects that belong to one of the pods, or that a baseline lacks. The baseline may be nil.
func (all inventory) leftovers(baseline inventory, pods map[string]podRecord) (found []string) {
	uids := slices.Collect(maps.Keys(pods))
	for object := range all {
		ofPod := slices.ContainsFunc(uids, func(uid string) bool { return strings.Contains(object, uid) })
		if ofPod || baseline != nil && !baseline[object] {
			found = append(found, object)
		}
	}
	slices.Sort(found)
	return found
}

// checkHosts waits until the edge hosts have no leftovers, and returns their inventories. The baselines may be nil.
func (r *run) checkHosts(ctx context.Context, baselines map[*machine]inventory) map[*machine]inventory {
	inventories := map[*machine]inventory{}
	r.require(ctx, checkLeftovers, func() (all error) {
		for _, m := range r.edge {
			objects, err := m.inventory(ctx)
			if found := objects.leftovers(baselines[m], r.history.records()); len(found) > 0 {
				err = errors.Join(err, fmt.Errorf("%s has:\n\t%s", m, strings.Join(found, "\n\t")))
			}
			inventories[m], all = objects, errors.Join(all, err)
		}
		return all
	})
	return inventories
}

// noMachinesLeft returns nil if the burst pool has no machines and no Nodes.
func (r *run) noMachinesLeft(ctx context.Context) error {
	out, err := r.cluster.Kubectl(ctx, "get", "nodes", "--output=name", "--selector=tombolo.dev/pool="+burstPool)
	if left := append(r.cloud.names(), strings.Fields(out)...); len(left) > 0 {
		return fmt.Errorf("the idle pool still has %v", left)
	}
	return err
}
