// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package check

import (
	"net/netip"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/provider/hostconn"
)

// Options select what is checked.
type Options struct {
	// Host configures the connection to the host. The checks open it read-only and do not lock the host's root directory.
	Host hostconn.Options
	// Live, if set, is a running node's connection, which the checks use instead of opening one, and leave open.
	Live *hostconn.Connection
	// Node is the node name, or "" if it is unknown.
	Node string
	// Files are certificate files to check in addition to the link's.
	Files []CertificateFile
	// Keys are the private key files and directories that must not be world-accessible.
	Keys []string
	// Sources are the API credentials to check.
	Sources []Source
	// ClientCAFromCluster means that the node reads the kubelet API's client CA from the cluster, which needs extra permissions.
	ClientCAFromCluster bool
	// Network holds the node's network settings.
	Network Network
	// Offline holds the node's settings for offline operation.
	Offline Offline
	// Registration holds the settings that are checked against the cluster's platform.
	Registration Registration
	// ResolvConf is the node's --resolv-conf, or nil for the default.
	ResolvConf *string
	// ImagesViaCluster lists the registries that the host should pull from through the node.
	ImagesViaCluster []string
	// Timeout bounds all checks together.
	Timeout time.Duration
	Clock   clock.Clock
}

// CertificateFile is a PEM file of certificates to check.
type CertificateFile struct {
	// Flag is the flag that sets Path.
	Flag, Path string
	// All marks a CA bundle, in which every certificate is checked. Otherwise only the first one is.
	All    bool
	Remedy string
}

// Source is an API credential to check.
type Source struct {
	// What describes where the credential comes from, such as a flag and file.
	What   string
	Config *rest.Config
	// Err is set if Config could not be loaded.
	Err error
	// Node is true for the node's own credential and false for a bootstrap credential.
	Node bool
	// Renewed means that the credential is a client certificate that the node rotates. Impersonated means that the credential
	// impersonates the node.
	Renewed, Impersonated bool
}

// Network holds the node's network settings, as in provider.Network. With the zero value, only the runtime's status is checked.
type Network struct {
	// Mode is "auto", "on" or "off", as in --cluster-network.
	Mode string
	// Pool holds the CIDRs from which the node claims its pod CIDRs. PodCIDRs, if set, are used instead.
	Pool, PodCIDRs []netip.Prefix
	// PeerPort is negative if the node has no peer port.
	PeerPort int
	// Gateway is the service account of the gateways, or zero if there are none.
	Gateway types.NamespacedName
	// PodToPod corresponds to --pod-to-pod.
	PodToPod bool
	// NetworkPolicy and IgnoreNetworkPolicy correspond to an explicit --network-policy of true and of false.
	NetworkPolicy, IgnoreNetworkPolicy bool
	// PreserveSourceIP corresponds to --preserve-source-ip.
	PreserveSourceIP bool
	// Expose holds the entries of --expose.
	Expose []string
	// ClusterDNS holds the addresses of --cluster-dns.
	ClusterDNS []string
}

// Offline holds the node's --offline and --offline-persist-secrets.
type Offline struct {
	Enabled        bool
	PersistSecrets bool
}

// Registration holds the node's settings that a platform has requirements for.
type Registration struct {
	Labels     map[string]string
	ProviderID string
	// AddressType is "" if the node chooses it.
	AddressType v1.NodeAddressType
	// ServingSigner is the signer from which the node requests its serving certificate, or "" if it requests none.
	ServingSigner string
	// ServingFile means that the serving certificate comes from a file.
	ServingFile bool
	// Taints are those that a new Node gets.
	Taints []v1.Taint
}
