// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

// These suffixes end the help of a flag that applies only to some kinds of link.
const (
	onlySSH           = ". Only with --host ssh://"
	onlyUnixOrSSH     = ". Only with --host unix:// or ssh://"
	onlyTLS           = ". Only with --host tls://"
	onlyMTLS          = ". Only with --host tls:// or reverse://"
	onlyMTLSOrPool    = ". Only with --pool, or with --host tls:// or reverse://"
	onlyReverse       = ". Only with --host reverse://"
	onlyReverseOrPool = ". Only with --pool, or with --host reverse://"
	onlyPool          = ". Only with --pool"
)

// nodeFlagGroups are the sections in the help of "tombolo node" and "tombolo check".
var nodeFlagGroups = []flagGroup{
	{"General", []string{"name", "host", "config", "help"}},
	{"API server credential", []string{"kubeconfig", "bootstrap-kubeconfig", "impersonate-node", "cert-dir", "own-pod"}},
	{"Link", []string{
		"host-ca-file", "host-cert-file", "host-key-file", "host-server-name", "listen", "join-dir", "join-validity", "link-timeout",
		"host-upgrade-lease",
	}},
	{"SSH link", []string{
		"host-ssh-key-file", "host-ssh-cert-file", "host-ssh-agent", "host-ssh-known-hosts", "host-ssh-host-key", "host-ssh-jump",
		"host-ssh-sudo", "host-ssh-binary-dir", "host-ssh-cache-dir", "host-containerd", "host-policy",
	}},
	{"Pool", []string{"pool", "pool-slot", "pool-secret", "pool-listen", "pool-release-after", "pool-provider-id-prefix"}},
	{"Node registration", []string{"node-labels", "register-with-taints", "node-ip", "node-ip-type", "host-ip", "provider-id", "cluster-id"}},
	{"Kubelet API", []string{
		"address", "port", "tls-cert-file", "tls-private-key-file", "rotate-server-certificates", "serving-signer-name", "client-ca-file",
		"client-ca-from-cluster",
	}},
	{"Pod network and DNS", []string{
		"pod-network-pool", "pod-cidr", "network-policy", "ignore-other-network-policies", "cluster-dns", "cluster-domain", "resolv-conf",
	}},
	{"Cluster network", []string{
		"cluster-network", "pod-to-pod", "direct-endpoints", "egress-cidrs",
		"host-network-routes", "site-cidr", "peer-port", "gateway-service-account", "preserve-source-ip", "shared-watch-secret",
		"expose", "node-ports", "host-node-ports", "host-network-inbound", "host-on-cluster-network",
	}},
	{"Image", []string{
		"max-parallel-pulls", "images-via-cluster", "images-credentials-file", "images-ca-file", "images-pause-repositories",
		"registry-config-dir", "image-credential-provider-config", "image-credential-provider-bin-dir", "image-gc-high-threshold",
		"image-gc-low-threshold",
	}},
	{"Resource", []string{
		"max-pods", "capacity", "system-reserved", "kube-reserved", "cgroups-per-qos", "pod-max-pids", "memory-swap-behavior",
		"single-process-oom-kill", "max-parallel-starts",
	}},
	{"Eviction", []string{
		"eviction-hard", "eviction-soft", "eviction-soft-grace-period", "eviction-max-pod-grace-period", "eviction-minimum-reclaim",
		"eviction-pressure-transition-period",
	}},
	{"Storage and plugin", []string{"root-dir", "pod-logs-dir", "container-log-max-size", "container-log-max-files", "plugins"}},
	{"Security", []string{"seccomp-profile-dir", "allowed-unsafe-sysctls", "allowed-host-cidrs", "allowed-csi-drivers", "allowed-topology-keys"}},
	{"Offline operation", []string{"offline", "offline-persist-secrets"}},
	{"Graceful shutdown", []string{"shutdown-grace-period", "shutdown-grace-period-critical-pods", "shutdown-grace-period-by-pod-priority"}},
	{"Static pod", []string{"pod-manifest-path", "manifest-url", "manifest-url-header"}},
	{"Logging and metrics", []string{"log-level", "log-format", "v", "metrics-address"}},
	{"Debugging", []string{"enable-debugging-handlers", "enable-system-log-handler", "enable-profiling-handler", "contention-profiling"}},
}
