// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	poolnode "github.com/tombolo-dev/tombolo/internal/feature/pool/node"
	"github.com/tombolo-dev/tombolo/link"
	"github.com/tombolo-dev/tombolo/provider"
)

const (
	defaultPoolListen   = ":8473"
	defaultReleaseAfter = 10 * time.Minute
	// minReleaseAfter exceeds the time that a host needs to notice a dead connection and reconnect.
	minReleaseAfter = 30 * time.Second

	poolAPIQPS, poolAPIBurst, poolAPITimeout = 50, 100, 10 * time.Second
)

// poolOptions are the flags that make "tombolo node" one slot of a pool.
type poolOptions struct {
	name         string
	slot         int
	secret       string
	listen       string
	releaseAfter time.Duration
}

func (o *poolOptions) addFlags(fs *pflag.FlagSet) {
	fs.StringVar(&o.name, "pool", "", "name of a pool of interchangeable hosts. The process serves one slot: it runs the Node <pool>-<slot> while a host holds the slot, by impersonation. Replaces --name and --host")
	fs.IntVar(&o.slot, "pool-slot", 0, "index of this process's slot, which is the ordinal of its StatefulSet pod (--pool)")
	fs.StringVar(&o.secret, "pool-secret", "", "namespace/name of the initially empty Secret for the pool's CA and tokens; the Leases <name>-<slot> hold the slots (--pool)")
	fs.StringVar(&o.listen, "pool-listen", defaultPoolListen, "address:port on which to accept connections from the pool's other processes, which dial it at --node-ip (--pool)")
	fs.DurationVar(&o.releaseAfter, "pool-release-after", defaultReleaseAfter, "how long a host may stay disconnected until its Node is deleted, its certificate is revoked and its slot is freed (--pool)")
}

// parsePoolSecret parses --pool-secret.
func parsePoolSecret(text string) (types.NamespacedName, []error) {
	namespace, name, _ := strings.Cut(text, "/")
	invalid := len(validation.IsDNS1123Label(namespace))+len(validation.IsDNS1123Subdomain(name)) > 0
	return types.NamespacedName{Namespace: namespace, Name: name}, errorIf(invalid, "--pool-secret %q: must be namespace/name of the pool's Secret", text)
}

// checkPool validates the flags of a pool, which replace --name and --host.
func (o *nodeOptions) checkPool(nodeIP netip.Addr) []error {
	p := &o.pool
	_, secret := parsePoolSecret(p.secret)
	label, labeled := o.labels[poolnode.LabelPool]
	problems := slices.Concat(
		checkFormat("pool", p.name, validation.IsDNS1123Label(poolnode.NodeName(p.name, max(p.slot, 0)))),
		checkAtLeast("pool-slot", p.slot, 0), secret, checkListenAddress("pool-listen", p.listen), checkListenAddress("listen", o.hostListen),
		errorIf(p.releaseAfter < minReleaseAfter, "--pool-release-after %s: must be at least %s", p.releaseAfter, minReleaseAfter),
		errorIf(!nodeIP.IsValid() || nodeIP.IsUnspecified(), "--node-ip is required with --pool: set the address at which the pool's other processes reach this one"),
		errorIf(o.offline.Enabled, "--offline and --pool are mutually exclusive, because a pool deletes the Node of a disconnected host: omit one of them"),
		errorIf(labeled && label != p.name, "--node-labels %s: the pool sets this label: omit it", poolnode.LabelPool),
		o.join.checkValidity(), o.unusedHostFlags(link.SchemeReverse),
	)
	for _, flag := range [][2]string{
		{"name", o.name}, {"host", o.host}, {"join-dir", o.join.dir}, {"bootstrap-kubeconfig", o.identity.bootstrapKubeconfig},
		{"host-ca-file", o.hostFiles.CAFile}, {"host-cert-file", o.hostFiles.CertFile}, {"host-key-file", o.hostFiles.KeyFile},
	} {
		problems = append(problems, errorIf(flag[1] != "", "--%s does not apply to a pool: omit it, or omit --pool", flag[0])...)
	}
	return problems
}

// checkUnused rejects pool flags without --pool.
func (o *poolOptions) checkUnused() []error {
	return errorIf(o.slot != 0 || o.secret != "" || cmp.Or(o.listen, defaultPoolListen) != defaultPoolListen || cmp.Or(o.releaseAfter, defaultReleaseAfter) != defaultReleaseAfter,
		"--pool-slot, --pool-secret, --pool-listen and --pool-release-after require --pool: omit them, or set --pool")
}

// slotNode holds what the metrics server reports of a slot's current node. Each claim gets a new one, so that a host inherits no
// metrics.
type slotNode struct {
	registry *prometheus.Registry
	health   *provider.Health
}

func newSlotNode() *slotNode { return &slotNode{registry: newRegistry(), health: &provider.Health{}} }

// runPool serves one slot of a pool until ctx is canceled.
func (o *nodeOptions) runPool(ctx context.Context, p *process, s *nodeSettings, logger *slog.Logger) (err error) {
	slot := *o
	slot.name = poolnode.NodeName(o.pool.name, o.pool.slot)
	slot.host, slot.identity.impersonate = link.SchemeReverse+"://"+slot.name, true
	secret, _ := parsePoolSecret(o.pool.secret) // checkPool has reported the errors
	slot.labels = map[string]string{}
	maps.Copy(slot.labels, o.labels)
	maps.Copy(slot.labels, poolnode.NodeLabels(o.pool.name, secret))
	config, _, err := slot.restConfig()
	if err := errors.Join(err, o.checkFiles()); err != nil {
		return err
	}
	logExposed(logger, o.keys()...)

	var node atomic.Pointer[slotNode]
	node.Store(newSlotNode())
	registry := prometheus.NewRegistry()
	options := poolnode.Options{
		Pool: o.pool.name, Slot: o.pool.slot, ReleaseAfter: o.pool.releaseAfter, Validity: o.join.validity, LinkTimeout: o.link.timeout,
		Clock: p.clock, Logger: logger.With("part", "pool"), Registerer: registry,
		RunNode: func(ctx context.Context, host link.Acceptor) error {
			defer node.Store(newSlotNode())
			options := slot.providerOptions(p, s, config, logger)
			options.Host.Acceptor, options.Registry, options.Health = host, node.Load().registry, node.Load().health
			return provider.Run(ctx, options)
		},
	}
	if err := o.connectPool(ctx, &options, config, secret, s.nodeIP); err != nil {
		return err
	}
	member := poolnode.New(options)
	gatherer := prometheus.Gatherers{registry, prometheus.GathererFunc(func() ([]*dto.MetricFamily, error) { return node.Load().registry.Gather() })}
	stop, err := o.identity.serveHealth(ctx, gatherer, func() error { return node.Load().health.Live() }, member.Ready, logger)
	if err != nil {
		return errors.Join(err, options.Listener.Close(), options.PeerListener.Close())
	}
	defer func() { err = errors.Join(err, stop()) }()
	logger.Info("Starting pool slot", "version", buildVersion(), "node", slot.name, "api_server", config.Host)
	p.requireGracefulStop()
	return boundedStop(ctx, logger, func() error { return member.Run(ctx) })
}

// connectPool adds the API clients and the listeners to options. asNode impersonates the slot's node.
func (o *nodeOptions) connectPool(ctx context.Context, options *poolnode.Options, asNode *rest.Config, secret types.NamespacedName, nodeIP netip.Addr) (err error) {
	config := rest.CopyConfig(asNode)
	config.UserAgent = "tombolo-node/" + buildVersion() + " pool"
	config.QPS, config.Burst, config.Timeout = poolAPIQPS, poolAPIBurst, poolAPITimeout
	options.AsNode, err = kubernetes.NewForConfig(config)
	config.Impersonate = rest.ImpersonationConfig{}
	account, accountErr := kubernetes.NewForConfig(config)
	config.Timeout = 0
	watcher, watcherErr := kubernetes.NewForConfig(config)
	if err := cmp.Or(err, accountErr, watcherErr); err != nil {
		return fmt.Errorf("creating a Kubernetes API client: %w", err)
	}
	options.Store, options.Watcher = poolnode.NewStore(account, secret, options.Clock), watcher

	if options.Listener, err = link.Listen(ctx, o.hostListen); err != nil {
		return fmt.Errorf("listening on --listen %s: %w", o.hostListen, err)
	}
	if options.PeerListener, err = link.Listen(ctx, o.pool.listen); err != nil {
		return errors.Join(fmt.Errorf("listening on --pool-listen %s: %w", o.pool.listen, err), options.Listener.Close())
	}
	_, port, err := net.SplitHostPort(options.PeerListener.Addr().String())
	options.PeerAddress = net.JoinHostPort(nodeIP.String(), port)
	return err
}
