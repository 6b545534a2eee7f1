// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"
	"k8s.io/client-go/rest"

	"github.com/tombolo-dev/tombolo/internal/hostd/connholder"
	"github.com/tombolo-dev/tombolo/internal/util/binaries"
	"github.com/tombolo-dev/tombolo/internal/util/prestop"
	"github.com/tombolo-dev/tombolo/internal/util/serving"
	"github.com/tombolo-dev/tombolo/link"
	"github.com/tombolo-dev/tombolo/provider"
	"github.com/tombolo-dev/tombolo/provider/hostconn"
	"github.com/tombolo-dev/tombolo/provider/kubeletapi"
)

func newNodeCommand(p *process) *cobra.Command {
	o := &nodeOptions{}
	cmd := &cobra.Command{
		Use:   "node",
		Short: "Register a machine (the host) as a Kubernetes Node, and do the kubelet's work for it",
		Long: `Registers the machine at --host as a Node and runs the pods scheduled to it in that machine's containerd. The process can run
anywhere that reaches both the API server and the host, and waits if either is unavailable. Pods keep running when it stops, and
the next process adopts them.

The node authenticates to the API server as system:node:<name>, in one of three ways:
  - --kubeconfig holds the node's own credentials.
  - With --impersonate-node, any identity that may impersonate the node is used.
  - Otherwise the node uses TLS bootstrapping: it submits a CSR with --bootstrap-kubeconfig or its pod's service account, and
    rotates the client certificate before it expires. If the CSR is not approved automatically, the log shows the command to
    run: kubectl certificate approve NAME.

While the host is unreachable, the Node is NotReady with reason HostLinkDown. Only a pool (--pool) deletes its Nodes.`,
		Example: `  # a tombolo host, over mTLS
  tombolo node --name edge-1 --bootstrap-kubeconfig bootstrap.kubeconfig --cert-dir /var/lib/tombolo-node \
    --host tls://192.0.2.10:8470 --host-ca-file ca.crt --host-cert-file node-edge-1.crt --host-key-file node-edge-1.key

  # a machine with an SSH server and containerd
  tombolo node --name edge-1 --kubeconfig node.kubeconfig --host ssh://root@192.0.2.10 \
    --host-ssh-known-hosts known_hosts --host-ssh-key-file id_ed25519

  # this machine
  tombolo node --name here --kubeconfig node.kubeconfig --host unix:///run/containerd/containerd.sock

  # with a config file
  tombolo node --config /etc/tombolo/node.yaml`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			settings, err := o.validate()
			if err != nil {
				return err
			}
			logger := o.log.logger(p.stderr)
			ctx, cancel := prestop.WithHooks(cmd.Context()) // the drain needs the link, and a pool's listeners
			defer cancel()
			return o.runGuarded(ctx, p, settings, logger, func(ctx context.Context) error {
				if o.pool.name != "" {
					return o.runPool(ctx, p, settings, logger)
				}
				return o.run(ctx, p, settings, logger)
			})
		},
	}
	o.addFlags(cmd.Flags())
	p.addConfigFlag(cmd, kindNode, func() error {
		_, err := o.validate()
		return err
	})
	return cmd
}

// run runs the node until ctx is canceled.
func (o *nodeOptions) run(ctx context.Context, p *process, s *nodeSettings, logger *slog.Logger) (err error) {
	config, bootstrap, err := o.restConfig()
	if err := errors.Join(err, o.checkFiles()); err != nil {
		return errors.Join(err, o.checkLinkCertificates())
	}
	logExposed(logger, o.keys()...)
	registry := serving.NewRegistry()
	health := &provider.Health{Assembled: p.requireGracefulStop}
	stop, err := serving.StartHealth(ctx, o.identity.metricsAddress, registry, health.Live, health.Ready, logger)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, stop()) }()
	logger.Info("Starting node", "version", buildVersion(), "node", o.name, "host", s.target.String(), "api_server", config.Host)
	options := o.providerOptions(p, s, config, logger)
	options.Bootstrap, options.Registry, options.Health = bootstrap, registry, health
	err = serving.BoundedStop(ctx, logger, func() error { return provider.Run(ctx, options) })
	if err == nil {
		logger.Info("Stopped; pods keep running", "node", o.name)
	}
	return err
}

// providerOptions returns the node's options, except for its registry and health checks.
func (o *nodeOptions) providerOptions(p *process, s *nodeSettings, config *rest.Config, logger *slog.Logger) provider.Options {
	options := provider.Options{
		Name:                 o.name,
		ProviderID:           o.providerID,
		HostIPs:              s.hostIPs,
		AddressType:          s.addressType,
		Labels:               o.labels,
		Taints:               s.taints,
		Capacity:             s.capacity,
		Kubernetes:           config,
		CertDir:              o.identity.certDir,
		ClusterID:            o.clusterID,
		Network:              s.network,
		IssuedServing:        o.identity.rotateServing,
		ServingSigner:        o.identity.servingSigner,
		ClientCAFromCluster:  o.identity.clientCAFromCluster,
		Host:                 o.hostOptions(p, s.ssh, logger),
		WatchHost:            o.ownPod.watchHost,
		HostUpgrades:         provider.HostUpgrades{Binary: binaries.Own, Dir: binaries.ImageDir, Lease: s.upgradeLease},
		PoolSecret:           o.pool.secretName,
		Images:               provider.Images(o.images),
		StaticPods:           s.static,
		CSI:                  o.trust.csiPolicy(o.pool.name != ""),
		ShutdownGracePeriods: s.shutdown,
		Eviction:             s.eviction,
		Offline:              provider.Offline(o.offline),
		Listen:               o.listen(),
		NodeIP:               s.nodeIP,
		SecondaryNodeIP:      s.secondaryNodeIP,
		Debug:                o.debug.apply(),
		Checks:               (&checkOptions{node: *o}).options,
		TLS:                  o.tls(),
		Version:              buildVersion(),
		Clock:                p.clock,
		Logger:               logger,
	}
	o.pods.applyTo(&options)
	return options
}

// hostOptions returns the options for connecting to the host.
func (o *nodeOptions) hostOptions(p *process, ssh hostconn.SSH, logger *slog.Logger) hostconn.Options {
	return hostconn.Options{
		Target:                        o.host,
		Files:                         o.hostFiles,
		ServerName:                    o.serverName,
		Listen:                        o.hostListen,
		LinkTimeout:                   o.linkTimeout,
		Join:                          hostconn.Join{Dir: o.join.dir, Validity: o.join.validity},
		RootDir:                       o.rootDir,
		PodLogsDir:                    o.podLogsDir,
		Disk:                          o.hostSettings.Disk(),
		ImageCredentialProviderConfig: o.hostSettings.CredentialProviderConfig,
		ImageCredentialProviderBinDir: o.hostSettings.CredentialProviderBinDir,
		RegistryConfigDir:             o.hostSettings.RegistryConfigDir,
		NoPlugins:                     !o.hostSettings.Plugins,
		SiteCIDR:                      o.hostSettings.SiteNetwork(),
		Program:                       connholder.Self,
		SSH:                           ssh,
		Version:                       buildVersion(),
		Clock:                         p.clock,
		Logger:                        logger,
	}
}

// tls returns the TLS files of the kubelet API.
func (o *nodeOptions) tls() kubeletapi.TLSOptions {
	return kubeletapi.TLSOptions{CertFile: o.certFile, KeyFile: o.keyFile, ClientCAFile: o.clientCAFile}
}

// checkFiles rejects unusable files at startup. Otherwise some of them would be read only once the API server is reachable.
func (o *nodeOptions) checkFiles() error {
	problems := []error{o.tls().Check(), o.images.checkFiles()}
	if o.pods.seccompDir != "" {
		if info, err := os.Stat(o.pods.seccompDir); err != nil || !info.IsDir() {
			problems = append(problems, fmt.Errorf("--seccomp-profile-dir %q: must be an existing directory", o.pods.seccompDir))
		}
	}
	return errors.Join(problems...)
}

// checkLinkCertificates loads the link's certificates to report their errors. Call it only when startup has already failed: the
// link loads the files itself, and a file may be a pipe that can be read only once.
func (o *nodeOptions) checkLinkCertificates() error {
	if o.hostFiles.CertFile == "" {
		return nil
	}
	_, err := link.LoadCertificates(o.hostFiles, nil)
	return err
}

// keys returns the paths of the files and directories that hold the node's private keys.
func (o *nodeOptions) keys() []string {
	paths := []string{o.hostFiles.KeyFile, o.keyFile, o.ssh.keyFile, o.kubeconfig, o.identity.bootstrapKubeconfig}
	if dir := o.identity.certDir; dir != "" {
		paths = append(paths, filepath.Join(dir, "client-current.pem"), filepath.Join(dir, "serving-current.pem"))
	}
	return append(paths, keysOfJoinDir(o.join.dir)...)
}
