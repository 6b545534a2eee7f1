// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"io"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	upgradehost "github.com/tombolo-dev/tombolo/internal/feature/upgrade/host"
	"github.com/tombolo-dev/tombolo/internal/hostd"
	"github.com/tombolo-dev/tombolo/internal/hostd/connholder"
	"github.com/tombolo-dev/tombolo/internal/hostd/daemon"
	hostinstall "github.com/tombolo-dev/tombolo/internal/hostd/install"
	hostsettings "github.com/tombolo-dev/tombolo/internal/hostd/settings"
	"github.com/tombolo-dev/tombolo/internal/util/logtail"
	"github.com/tombolo-dev/tombolo/link"
)

const (
	defaultContainerdSocket = "/run/containerd/containerd.sock"
	defaultRootDir          = "/var/lib/tombolo"
	defaultPodLogsDir       = "/var/log/pods" // same as the kubelet
	defaultHostListen       = ":8470"
)

// allowUpgradesFlag is the consent of the host's owner to upgrades over the link.
const allowUpgradesFlag = "allow-upgrades"

// hostOptions are the flags of "tombolo host".
type hostOptions struct {
	containerd     string
	rootDir        string
	podLogsDir     string
	settings       hostsettings.Settings
	metadata       metadataOptions
	listen         string
	connect        connectOptions
	stdio          bool
	inspect        bool
	files          link.Files
	nodes          []string
	policy         string
	offline        hostOfflineOptions
	allowUpgrades  bool
	upgradeTimeout time.Duration
	metricsAddress string
	log            logOptions
}

func (o *hostOptions) addFlags(fs *pflag.FlagSet) {
	fs.StringVar(&o.containerd, "containerd", defaultContainerdSocket, "containerd socket, as a path or unix:///path")
	fs.StringVar(&o.rootDir, "root", defaultRootDir, "Tombolo's state directory on this machine, which holds data such as pod directories "+
		"and volumes")
	fs.StringVar(&o.podLogsDir, "pod-logs-dir", defaultPodLogsDir, "directory for pod logs")
	addHostSettings(fs, &o.settings, "")
	o.metadata.addFlags(fs)
	fs.StringVar(&o.policy, "policy", "", "HostPolicy file that restricts what pods may do on this machine; defaults to "+
		hostd.DefaultPolicyFile+" if that exists. Without a policy, the cluster may run any pod here, including privileged ones")
	fs.StringVar(&o.listen, "listen", defaultHostListen, "address:port on which to accept the mTLS connection from 'tombolo node'")
	o.connect.addFlags(fs)
	o.offline.addFlags(fs)
	fs.BoolVar(&o.allowUpgrades, allowUpgradesFlag, false, "let 'tombolo node' replace this host's binary with its own version. The "+
		"cluster can then run any program as root on this machine, regardless of --policy")
	fs.DurationVar(&o.upgradeTimeout, "upgrade-timeout", upgradehost.DefaultTimeout, "how long to wait after an upgrade for 'tombolo "+
		"node' to confirm that the new binary works; without a confirmation, the host reverts to the old binary")
	fs.BoolVar(&o.stdio, "stdio", false, "serve a single node on stdin and stdout and exit when it disconnects. Used by ssh://. No TLS: the caller is trusted")
	fs.BoolVar(&o.inspect, "inspect", false, "read-only mode that serves only machine and runtime information and can run next to a host process that serves pods. Requires --stdio. Used by tombolo check over ssh://")
	hideInternalFlags(fs, "stdio", "inspect")
	fs.StringVar(&o.files.CertFile, "tls-cert-file", "", "TLS certificate of this host, created by 'tombolo pki host'")
	fs.StringVar(&o.files.KeyFile, "tls-private-key-file", "", "private key for --tls-cert-file")
	fs.StringVar(&o.files.CAFile, "client-ca-file", "", "CA bundle used to verify the certificate of 'tombolo node'")
	fs.StringSliceVar(&o.nodes, "node-name", nil, "comma-separated names of the Nodes that may control this host, as given to 'tombolo "+
		"pki node --name'; defaults to the name that 'tombolo pki host' put into --tls-cert-file, and is required with any other certificate")
	o.files.Names = link.FileNames{CA: "--client-ca-file", Cert: "--tls-cert-file", Key: "--tls-private-key-file"}
	fs.StringVar(&o.metricsAddress, "metrics-address", "", "address:port on which to serve Prometheus metrics, e.g. 127.0.0.1:8471; disabled if unset")
	o.log.addFlags(fs)
}

// addHostSettings registers the flags of the host settings, which "tombolo node" also has for unix:// and ssh://.
func addHostSettings(fs *pflag.FlagSet, s *hostsettings.Settings, suffix string) {
	s.AddFlags(fs, suffix)
	acceptKubeletKey(fs, "image-gc-high-threshold", "imageGCHighThresholdPercent")
	acceptKubeletKey(fs, "image-gc-low-threshold", "imageGCLowThresholdPercent")
}

// validate reports all invalid flags together. It looks for the certificate of a joined host only if onHost is set, because
// "tombolo config check" may run on another machine.
func (o *hostOptions) validate(onHost bool) error {
	o.containerd = socketPath(o.containerd)
	problems := slices.Concat(
		checkAbsolute("containerd", o.containerd), checkAbsolute("root", o.rootDir), checkAbsolute("pod-logs-dir", o.podLogsDir),
		o.log.check(), o.settings.Check(), o.metadata.check(), o.offline.check(o.stdio),
	)
	if o.stdio {
		return usage(append(problems, o.checkStdio()...))
	}
	return usage(slices.Concat(problems, o.connect.check(o, onHost), o.checkServing()))
}

// checkServing validates the flags of a host that is reached over the network.
func (o *hostOptions) checkServing() []error {
	malformed := func(name string) bool { return name == "" || name != strings.TrimSpace(name) }
	return slices.Concat(
		errorIf(o.upgradeTimeout <= 0, "--upgrade-timeout %s: must be positive", o.upgradeTimeout),
		errorIf(o.inspect, "--inspect requires --stdio: set both or neither"),
		errorIf(o.files.CertFile == "" && !o.joins(), "--tls-cert-file is required: create a certificate with tombolo pki host"),
		errorIf(o.files.KeyFile == "" && !o.joins(), "--tls-private-key-file is required: use the key that was created with the certificate"),
		errorIf(o.files.CAFile == "" && !o.joins(), "--client-ca-file is required: use the ca.crt created by tombolo pki init"),
		errorIf(slices.ContainsFunc(o.nodes, malformed),
			"--node-name %q: must be comma-separated node names, none of them empty or surrounded by spaces", strings.Join(o.nodes, ",")),
		checkListenAddress("listen", o.listen), checkMetricsAddress(o.metricsAddress),
	)
}

func newHostCommand(p *process) *cobra.Command {
	o := &hostOptions{}
	cmd := &cobra.Command{
		Use:   "host",
		Short: "Let 'tombolo node', which does the kubelet's work remotely, control this machine's containerd",
		Long: `Runs on the machine with containerd. Proxies CRI and handles what CRI does not cover, such as pod directories, volumes, logs
and lifecycle hooks. Nodes authenticate with mTLS: the client certificate must be signed by --client-ca-file, and issued
for a name in --node-name. The process starts even if containerd is down and keeps its state only under --root.
Pods keep running when it stops.

With --connect the host dials the node instead of listening, for machines behind NAT or a firewall that blocks inbound
connections. All traffic uses one TCP connection, which is re-established indefinitely. If no certificate flags are set, the
host uses the certificate from 'tombolo host join' and renews it automatically. If a pool frees the host's slot, the host
removes its pods and waits for the next 'tombolo host join'.`,
		Example: `  tombolo host --tls-cert-file host-edge-1.crt --tls-private-key-file host-edge-1.key --client-ca-file ca.crt

  # with a config file
  tombolo host --config /etc/tombolo/host.yaml`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := o.validate(true); err != nil {
				return err
			}
			tail := &logtail.Buffer{}
			logger := o.log.logger(io.MultiWriter(tail, p.stderr))
			options := o.daemonOptions(p, logger)
			var err error
			if options.UpgradesByEdgeDefaults, err = o.upgradesByEdgeDefaults(p); err != nil {
				return err
			}
			options.Stack.LogTail = tail
			options.Proxy = p.followProxy(o.connect.proxy, p.configPath(cmd), logger)
			return daemon.Run(cmd.Context(), options)
		},
	}
	o.addFlags(cmd.Flags())
	p.addConfigFlag(cmd, kindHost, func() error { return o.validate(false) })
	cmd.AddCommand(
		newHostInstallCommand(p), newHostUninstallCommand(p), newHostJoinCommand(p), newHostLeaveCommand(p),
		newHostStatusCommand(p), newHostOfflineCommand(p), newHostResetCommand(p), newHostStopPodsCommand(p),
	)
	return cmd
}

// daemonOptions returns the options of the host process.
func (o *hostOptions) daemonOptions(p *process, logger *slog.Logger) *daemon.Options {
	return &daemon.Options{
		Stack: hostd.Options{
			Socket: o.containerd, RootDir: o.rootDir, PodLogsDir: o.podLogsDir, Settings: o.settings, Version: buildVersion(),
			RegistryConfig: hostinstall.RegistryConfig(o.containerd, o.settings.RegistryConfigDir), BlockedMetadata: o.metadata.blocked(),
			Program: connholder.Self, Inspect: o.inspect, Clock: p.clock, Logger: logger,
		},
		Stdio: o.stdio, Stdin: p.stdin, Stdout: p.stdout, Listen: o.listen, Connect: o.connect.address, Files: o.files, Nodes: o.nodes,
		PolicyFile: o.policy, OfflineMax: o.offline.max, OfflineKeyFile: o.offline.keyFile, MetricsAddress: o.metricsAddress,
		AllowUpgrades: o.allowUpgrades, UpgradeTimeout: o.upgradeTimeout, SystemRoot: p.system.Root,
		Loaded: func() { logExposed(logger, o.files.KeyFile, o.offline.keyFile) }, Opened: p.requireGracefulStop,
	}
}

// checkStdio rejects flags that conflict with --stdio.
func (o *hostOptions) checkStdio() []error {
	const conflict = "--%s applies only to a host that is reached over the network and conflicts with --stdio: omit one of them"
	return slices.Concat(
		errorIf(o.listen != defaultHostListen, conflict, "listen"),
		errorIf(o.connect.address != "", conflict, "connect"),
		errorIf(o.connect.proxy != "", conflict, "proxy"),
		errorIf(o.metricsAddress != "", conflict, "metrics-address"),
		errorIf(o.files.CertFile != "", conflict, "tls-cert-file"),
		errorIf(o.files.KeyFile != "", conflict, "tls-private-key-file"),
		errorIf(o.files.CAFile != "", conflict, "client-ca-file"),
		errorIf(len(o.nodes) > 0, conflict, "node-name"),
		errorIf(o.allowUpgrades, conflict, allowUpgradesFlag),
	)
}
