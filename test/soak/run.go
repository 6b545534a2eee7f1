// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/soak/journal"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// kubeletDropIn keeps the kubelet's backoff after repeated kills of a pod from dominating the time to converge.
const kubeletDropIn = `apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
featureGates: {KubeletCrashLoopBackOffMax: true} # off by default in Kubernetes 1.34
crashLoopBackOff: {maxContainerRestartPeriod: 10s}
`

// A run is one soak test. Its fields do not change while faults are injected.
type run struct {
	options
	cluster *testbed.Cluster
	client  kubernetes.Interface
	report  *report

	workers []*nodes.Ordinary
	edge    []*machine // by slot
	release *release
	cloud   *cloud
	shop    *shop
	journal journal.Dir
	history *history
	secret  string
	// namespace has the current workloads.
	namespace string
	// limit is how long a check waits for its condition.
	limit time.Duration

	// control keeps a restart of the API server apart from Helm, which does not retry.
	control sync.Mutex
	// placement keeps the faults for which card.movesPods is true apart, even if one lasts longer than planned.
	placement sync.Mutex
	faults    atomic.Int64
	hazards   hazardLog
}

// A baseline is the state after the warm-up.
type baseline struct {
	hosts     map[*machine]inventory
	processes map[string]usage
	// nodeUIDs lists the UIDs of the edge Nodes.
	nodeUIDs string
}

// execute runs all phases, and returns the violations as an error.
func (r *run) execute(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	var background sync.WaitGroup
	defer r.close(context.WithoutCancel(ctx))
	defer background.Wait()
	defer cancel()

	err := r.setUp(ctx)
	for _, worker := range r.workers {
		background.Go(func() { every(ctx, pollInterval, worker.KeepPodLogs) })
	}
	if err == nil {
		background.Go(func() { r.logUpgrades(ctx) })
		background.Go(func() { every(ctx, pollInterval, r.superviseManagers) })
		background.Go(func() { every(ctx, pollInterval, func() { r.observeImages(ctx) }) })
		background.Go(func() { every(ctx, pollInterval, func() { r.observeReleasedProcesses(ctx) }) })
		err = r.runPhases(ctx)
	}
	if err != nil && ctx.Err() == nil {
		err = errors.Join(err, r.dumpCluster(ctx))
		if r.hold {
			r.report.logf("%v\nholding the testbed: KUBECONFIG=%s", err, r.cluster.Kubeconfig())
			<-ctx.Done()
		}
	}
	return err
}

// superviseManagers does what a kubelet does for a control plane. kube-scheduler exits on purpose if it has missed that a StatefulSet's
// pod was recreated on another node.
func (r *run) superviseManagers() {
	if err := r.cluster.StartManagers(); err != nil {
		r.report.logf("restarting the scheduler or the controller manager: %v", err)
	}
}

func (r *run) runPhases(ctx context.Context) error {
	base, err := r.warmUp(ctx)
	if err := errors.Join(err, r.report.err(), ctx.Err()); err != nil {
		return fmt.Errorf("warming up: %w", err)
	}
	begin := time.Now()
	if err := r.startWorkloads(ctx, "main"); err != nil {
		return err
	}
	if r.sabotage {
		return r.runSabotage(ctx, base, begin)
	}
	err = r.underLoad(ctx, func(ctx context.Context) error { return r.whileReleasing(ctx, r.injectFaults) })
	if err != nil {
		return errors.Join(err, r.report.err())
	}
	r.report.logf("the faults have ended")
	if r.checkConvergence(ctx) {
		if err = errors.Join(r.checkConnections(begin), r.finishWorkloads(ctx, begin)); err == nil {
			err = r.checkBaseline(ctx, base)
		}
	}
	if err := errors.Join(err, r.checkContainers(), r.checkShop(), r.report.err(), ctx.Err()); err != nil {
		return err
	}
	return r.summarize(begin)
}

func (r *run) setUp(ctx context.Context) (err error) {
	r.limit, r.secret = convergenceLimit, rand.Text()
	r.journal = journal.Dir(filepath.Join(r.cluster.LogDir(), "journal"))
	dropIns := filepath.Join(r.cluster.StateDir(), "kubelet.conf.d")
	err = errors.Join(os.Mkdir(string(r.journal), 0o755), os.Mkdir(dropIns, 0o755),
		os.WriteFile(filepath.Join(dropIns, "soak.conf"), []byte(kubeletDropIn), 0o644))
	if err != nil {
		return err
	}
	if r.workers, err = nodes.StartWorkers(ctx, r.cluster, "--config-dir="+dropIns); err != nil {
		return err
	}
	if r.history, err = watchPods(ctx, r.client, r.journal, r.report); err != nil {
		return err
	}
	if r.release, err = buildRelease(ctx, r.cluster, r.workers); err != nil {
		return err
	}
	if r.cloud, err = startCloud(ctx, r); err != nil {
		return err
	}
	r.report.logf("installing the last release")
	if err := r.release.install(ctx, r.cloud.URL); err != nil {
		return err
	}
	if err := r.joinEdgeHosts(ctx); err != nil {
		return err
	}
	return r.startShop(ctx)
}

func (r *run) joinEdgeHosts(ctx context.Context) error {
	invitation, err := r.release.edgeInvitation(ctx)
	if err != nil {
		return err
	}
	lan := netip.PrefixFrom(r.cluster.Address(), 24).Masked()
	for i := range poolSize {
		m, err := r.addMachine(ctx, fmt.Sprint("site-", i), invitation, "--offline-max=24h", "--allow-upgrades", "--site-cidr="+lan.String())
		if err != nil {
			return err
		}
		r.edge = append(r.edge, m)
		if err := m.addOwnerFiles(ctx); err != nil {
			return err
		}
	}
	slices.SortFunc(r.edge, func(a, b *machine) int { return strings.Compare(a.node, b.node) })
	return await(ctx, r.limit, func() error { return r.edgeNodesSettled(ctx) })
}

// close stops the run's own goroutines. The testbed removes everything else.
func (r *run) close(ctx context.Context) {
	if r.cloud != nil {
		if err := r.cloud.Close(); err != nil {
			r.report.logf("cloud: %v", err)
		}
	}
	for _, m := range r.edge {
		if err := m.remove(ctx); err != nil {
			r.report.logf("%v", err)
		}
	}
	if r.shop != nil {
		r.shop.registry.Close()
	}
	if r.release != nil {
		r.release.close()
	}
}

// machines returns the machines that exist.
func (r *run) machines() []*machine { return slices.Concat(r.edge, r.cloud.machines()) }

// warmUp upgrades from the last release under load. The load continues on the new processes, so that the baseline includes their caches.
func (r *run) warmUp(ctx context.Context) (base baseline, err error) {
	begin := time.Now()
	if err := r.createWorkloads(ctx, "warm-up"); err != nil {
		return base, err
	}
	if err := await(ctx, r.limit, r.trafficFlows); err != nil {
		return base, err
	}
	r.report.logf("upgrading from the last release")
	err = r.underLoad(ctx, func(ctx context.Context) error {
		if err := r.release.upgrade(ctx); err != nil {
			return err
		}
		// The hosts upgrade one after the other.
		return await(ctx, poolSize*r.limit, func() error { return r.edgeNodesSettled(ctx) })
	})
	if err != nil || !r.checkConvergence(ctx) {
		return base, err
	}
	if err := r.finishWorkloads(ctx, begin); err != nil {
		return base, err
	}
	r.require(ctx, checkMachines, func() error { return r.noMachinesLeft(ctx) })
	if err := r.enableSpareSlots(ctx); err != nil {
		return base, err
	}
	if err := r.warmUpSlots(ctx); err != nil {
		return base, err
	}
	base.hosts = r.checkHosts(ctx, nil)
	if base.nodeUIDs, err = r.edgeNodeUIDs(ctx); err != nil {
		return base, err
	}
	err = await(ctx, r.limit, func() (err error) {
		base.processes, err = r.measureUsage(ctx)
		return err
	})
	for name, u := range base.processes {
		r.report.logf("%s: %s", name, u)
	}
	return base, errors.Join(err, r.checkContainers())
}

func (r *run) startWorkloads(ctx context.Context, namespace string) error {
	if err := r.createWorkloads(ctx, namespace); err != nil {
		return err
	}
	set := manifests{r.journal}.shop(r.release.workloadBinary())
	if _, err := r.client.AppsV1().DaemonSets(namespace).Create(ctx, set, metav1.CreateOptions{}); err != nil {
		return err
	}
	return await(ctx, r.limit, func() error { return r.converged(ctx) })
}

// summarize prints what a successful run has covered since begin.
func (r *run) summarize(begin time.Time) error {
	events, err := r.journal.Events()
	if err != nil {
		return err
	}
	pods, counts := map[string]bool{}, map[journal.Kind]int64{}
	for _, e := range events {
		if e.Time.After(begin) {
			pods[e.UID] = true
			counts[e.Kind] += e.Count
		}
	}
	r.report.logf("PASS seed %d: %d faults, %d pods, %d requests, %d acknowledged writes, %d MiB verified",
		r.seed, r.faults.Load(), len(pods), counts[journal.Served], counts[journal.Written], counts[journal.Echoed]>>20)
	return nil
}
