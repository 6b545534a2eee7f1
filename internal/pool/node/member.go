// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"math"
	"net"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/semaphore"
	v1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/link/joinproto"
	"github.com/tombolo-dev/tombolo/internal/link/reverse"
	"github.com/tombolo-dev/tombolo/internal/pool/store"
	"github.com/tombolo-dev/tombolo/internal/util/ratelog"
)

// apiTimeout bounds a read or an update of the slot's Lease.
const apiTimeout = 5 * time.Second

// Never is the Options.ReleaseAfter of a persistent pool, which frees no slot for its host's absence.
const Never = time.Duration(math.MaxInt64)

// DefaultReleaseAfter applies to a pool whose machines are replaced automatically: one with an autoscaler or a ProviderIDPrefix.
// Without an autoscaler, it spares a Node with a StatefulSet's pod.
const DefaultReleaseAfter = 10 * time.Minute

// Options configure a Member. Only ReleaseAfter, LinkTimeout, ProviderIDPrefix and Registerer are optional.
type Options struct {
	Pool string
	Slot int
	// Store uses the pod's own credentials. AsNode acts as the slot's node. Both clients must have a request timeout.
	Store  *store.Store
	AsNode kubernetes.Interface
	// Watcher has the credentials of Store, but no request timeout.
	Watcher kubernetes.Interface
	// Listener accepts hosts. PeerListener accepts the pool's other pods, which reach it at PeerAddress. Run closes both.
	Listener, PeerListener net.Listener
	PeerAddress            string
	// ReleaseAfter is how long a host may stay disconnected, or Never. Zero is Never, unless DefaultReleaseAfter applies.
	// Validity is the lifetime of the host's certificates.
	ReleaseAfter, Validity time.Duration
	// LinkTimeout is how long the pod keeps a silent connection that it passes on to another pod.
	LinkTimeout time.Duration
	// ProviderIDPrefix is the required start of a provider ID that a host reports. If it is empty, a host may report none.
	ProviderIDPrefix string
	// MayBePartitioned reports whether this pod's machine, and not the host, may be the one that is cut off.
	MayBePartitioned func(context.Context) bool
	// RunNode runs the slot's node until ctx is canceled, with NodeLabels and the claim's labels and provider ID. It is called once
	// per claim, never concurrently, and must not modify the claim.
	RunNode func(ctx context.Context, host ClaimConns, claim *store.Claim) error
	// NodeReady returns an error unless the running node reports its Node as Ready. It must not block.
	NodeReady func() error
	// NodeServing is like NodeReady, but also returns an error until the node has begun to pass its pods' traffic.
	NodeServing func() error

	Clock      clock.Clock
	Logger     *slog.Logger
	Registerer prometheus.Registerer
}

// Member is one pod of a pool. It assembles one component per concern, and serves the claims of its slot.
type Member struct {
	*env
	slot       *slotState
	issuer     *issuer
	repairer   *repairer
	authorizer *authorizer
	leaves     *leaves
	moves      *moves
	requests   *requests
	absence    *absence
	volumes    *volumes
	handover   *handover
	rollout    *rollout
}

// New returns a Member. Call Run to start it.
func New(o Options) *Member {
	e := &env{
		o: o,
		node: node{
			name:    store.NodeName(o.Pool, o.Slot),
			poolID:  store.NodeLabels(o.Pool, o.Store.SecretName())[store.LabelPoolID],
			own:     o.AsNode,
			account: o.Store.Client(),
		},
		started:   o.Clock.Now(),
		view:      newView(),
		rejectLog: ratelog.New(o.Logger),
	}
	m := &Member{env: e}
	m.slot = &slotState{env: e, changed: make(chan struct{}, 1), refreshing: semaphore.NewWeighted(1)}
	m.issuer = &issuer{env: e}
	leaseChanged := make(chan struct{}, 1)
	m.moves = &moves{env: e, slot: m.slot, issuer: m.issuer, changed: leaseChanged}
	m.slot.moves = m.moves
	m.repairer = &repairer{env: e, slot: m.slot, issuer: m.issuer, moves: m.moves, leaseChanged: leaseChanged}
	m.authorizer = &authorizer{env: e, slot: m.slot, issuer: m.issuer, repairer: m.repairer}
	m.leaves = &leaves{env: e, slot: m.slot, authorizer: m.authorizer}
	m.rollout = &rollout{env: e, slot: m.slot, blocker: errUninspected}
	m.volumes = &volumes{env: e, slot: m.slot}
	m.absence = &absence{env: e, rollout: m.rollout, slot: m.slot, leaves: m.leaves}
	m.handover = &handover{env: e, slot: m.slot}
	m.requests = &requests{
		env:        e,
		slot:       m.slot,
		issuer:     m.issuer,
		authorizer: m.authorizer,
		joins:      &joins{env: e, volumes: m.volumes, issuer: m.issuer, replacements: &replacements{env: e, slot: m.slot, issuer: m.issuer}},
		leaves:     m.leaves,
		moves:      m.moves,
	}
	e.metrics = newMetrics(m)
	registerCAExpiry(o.Registerer, m.issuer)
	return m
}

// Ready returns nil once the Member accepts connections, and has restored a Node that worked with the slot's previous pod.
func (m *Member) Ready() error {
	if m.slot.acceptor.Load() == nil {
		return errors.New("waiting for the pool's Secret and the slot's Lease")
	}
	return m.rollout.ready()
}

// Machine returns the autoscaler's record for the machine of the slot's claim, as last read.
func (m *Member) Machine() store.MachineRecord { return m.slot.lastRead().Machine }

// Run serves the pool until ctx is canceled or the node fails. Stopping frees no slot.
func (m *Member) Run(ctx context.Context) error {
	defer m.o.Listener.Close()
	defer m.o.PeerListener.Close()
	return m.run(ctx, m.listen)
}

// run calls listen once the pod has its state.
func (m *Member) run(ctx context.Context, listen func(context.Context) (stop func())) error {
	defer m.startEvents(ctx)()
	if !m.retry(ctx, "load the pool's state", m.load) {
		return nil
	}
	var background, watching sync.WaitGroup
	defer background.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for _, s := range []*source{m.repairer.secretSource(), m.repairer.leaseSource()} {
		watching.Add(1)
		background.Go(func() { s.follow(ctx, watching.Done) })
	}
	watching.Wait()
	background.Go(func() { m.repairer.keepRepairing(ctx) })
	defer listen(ctx)()
	if !m.retry(ctx, "inspect the slot's Node", m.rollout.begin) {
		return nil
	}
	background.Go(func() { m.rollout.run(ctx) })
	return m.runSlot(ctx)
}

// listen serves the hosts and the other pods until stop is called.
func (m *Member) listen(ctx context.Context) (stop func()) {
	downloads := newDownloads(m.env, m.issuer)
	routes := newRouter(m.env, &m.rollout.contacted, downloads.handler)
	links := reverse.Listen(reverse.Options{
		Listener: routes.links, TLS: m.issuer.tlsConfig(m.moves.trustedCA), Check: m.authorizer.checkLink, Until: m.slot.until,
		Explain: error.Error, Cloned: m.reportClone, Notice: m.moves.accepted,
		Others: map[string]func(context.Context, *tls.Conn){joinproto.Protocol: m.requests.serveRequest},
		Clock:  m.o.Clock, Logger: m.o.Logger, Registerer: m.o.Registerer,
	})
	m.slot.acceptor.Store(&acceptor{links})

	ctx, cancel := context.WithCancel(ctx)
	var routing sync.WaitGroup
	routing.Go(func() { routes.run(ctx) })
	routing.Go(func() { downloads.serve(ctx, routes.https) })
	return func() {
		cancel()
		routing.Wait()
		links.Close()
	}
}

func (m *Member) load(ctx context.Context) error {
	ca, err := m.o.Store.EnsureCA(ctx, m.o.Pool)
	if err != nil {
		return err
	}
	// A repeated attempt starts over, because the Secret may have been restored meanwhile.
	own, err := newCredentials(m.o.Pool, store.Trust{CA: ca})
	if err != nil {
		return err
	}
	m.issuer.current.Store(own)
	if err := m.repairer.readSecret(ctx); err != nil {
		return err
	}
	if err := m.slot.ensureLease(ctx); err != nil {
		return err
	}
	return m.slot.refresh(ctx)
}

// runSlot serves one claim after another.
func (m *Member) runSlot(ctx context.Context) error {
	// The slot cannot be claimed until it has an address.
	m.slot.wiped.Store(false)
	if !m.retry(ctx, "inspect the Node of a free slot", m.repairer.inspectFreeSlot) {
		return nil
	}
	m.slot.published.Store(true)
	if !m.retry(ctx, "publish the pod's address", m.slot.refresh) {
		return nil
	}
	m.o.Logger.Info("Accepting hosts", "pool", m.o.Pool, "node", m.node.name, "address", m.o.Listener.Addr().String())
	for ctx.Err() == nil {
		claim := m.slot.claim()
		if claim == nil && m.slot.wiped.Swap(false) {
			m.retry(ctx, "inspect the Node of a free slot", m.repairer.inspectFreeSlot)
			continue
		}
		if claim == nil {
			m.slot.poll(ctx, m.volumes.review(ctx))
			continue
		}
		if err := m.serveClaim(ctx, claim); err != nil || ctx.Err() != nil {
			return err
		}
		switch ended, next := m.slot.applyRecord(claim), m.slot.claim(); {
		case next != nil && store.Succeeds(next.ID, ended.ID), ended.Freed == store.ReasonReplaced:
			m.slot.acceptor.Load().Revoke()
		case ended.Freed != "": // a placeholder also ends when its host returns
			m.retry(ctx, "free the slot", func(ctx context.Context) error { return m.clearSlot(ctx, ended) })
		}
	}
	return nil
}

// serveClaim runs the node until the claim ends, the node fails or ctx is canceled.
func (m *Member) serveClaim(ctx context.Context, claim *store.Claim) error {
	if claim.Freed != "" {
		return nil
	}
	if claim.Lost {
		m.absence.watchHost(ctx, claim)
		return nil
	}
	m.o.Logger.Info("Starting the node of the claimed slot", "node", m.node.name, "hostname", claim.Hostname)
	ctx, stop := context.WithCancel(ctx)
	done := make(chan error, 1)
	go func() {
		defer stop()
		if !m.retry(ctx, "prepare the slot's Node", func(ctx context.Context) error { return m.handover.prepare(ctx, claim) }) {
			done <- nil
			return
		}
		done <- m.o.RunNode(ctx, ClaimConns{acceptor: m.slot.acceptor.Load(), claimID: claim.ID}, claim)
	}()
	m.leaves.sinceLeave.Store(0) // the previous pod may have received a request
	m.absence.watchHost(ctx, claim)
	stop()
	return <-done
}

// clearSlot removes what a freed claim left in the cluster, and then the claim itself.
func (m *Member) clearSlot(ctx context.Context, claim *store.Claim) error {
	reason := claim.Freed
	m.slot.acceptor.Load().Revoke()
	// The Lease is marked even if the Secret could not be written.
	if err := m.o.Store.Record(ctx, store.OfClaim(m.o.Slot, claim, reason)); err != nil {
		return err
	}
	if err := m.node.remove(ctx); err != nil {
		return err
	}
	found, err := m.o.Store.Volumes(ctx, m.o.Pool)
	if errdefs.IsPermissionDenied(err) {
		m.events.Event(m.nodeRef(), v1.EventTypeWarning, reasonKept, "The slot admits no new host, because a volume may name its Node: "+
			store.VolumesRemedy)
	}
	if err != nil {
		return err
	}
	// No poll runs meanwhile that would create a lost Lease.
	if err := m.slot.ensureLease(ctx); err != nil {
		return err
	}
	if err := m.o.Store.Clear(ctx, m.o.Slot, claim.ID, found[m.o.Slot]); err != nil {
		return err
	}
	m.metrics.freed.WithLabelValues(reason).Inc()
	m.o.Logger.Info("Freed the slot", "node", m.node.name, "hostname", claim.Hostname, "reason", reason)
	// From here on the slot can be claimed again, so a failed read must not repeat the removal.
	m.retry(ctx, "read the slot", m.slot.refresh)
	m.retry(ctx, "inspect the Node of a freed slot", m.repairer.inspectFreedSlot)
	return nil
}
