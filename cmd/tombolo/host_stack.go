// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/tombolo-dev/tombolo/host/local"
	"github.com/tombolo-dev/tombolo/internal/host/local/imagegc"
	"github.com/tombolo-dev/tombolo/internal/host/local/podlogs"
)

// This file holds the flags of the host stack, which "tombolo node" also has for unix:// and ssh://.

// diskOptions are the flags for container log rotation and image garbage collection. The names match the kubelet's.
type diskOptions struct {
	logMaxSize          string
	logMaxFiles         int
	imageHigh, imageLow int
}

// addFlags registers the flags and appends suffix to each help text.
func (o *diskOptions) addFlags(fs *pflag.FlagSet, suffix string) {
	size := resource.NewQuantity(podlogs.DefaultMaxSize, resource.BinarySI).String()
	fs.StringVar(&o.logMaxSize, "container-log-max-size", size, "size at which a container log file is rotated, e.g. 50Mi; a negative size disables rotation"+suffix)
	fs.IntVar(&o.logMaxFiles, "container-log-max-files", podlogs.DefaultMaxFiles, "maximum number of log files per container, including the current one; at least 2"+suffix)
	fs.IntVar(&o.imageHigh, "image-gc-high-threshold", imagegc.DefaultHigh, "percent of disk usage at which unused images are garbage "+
		"collected; 100 disables image garbage collection. Values from 86 to 99 are treated as 85, because DiskPressure begins at 85 "+
		"percent"+suffix)
	acceptKubeletKey(fs, "image-gc-high-threshold", "imageGCHighThresholdPercent")
	fs.IntVar(&o.imageLow, "image-gc-low-threshold", imagegc.DefaultLow, "percent of disk usage at which image garbage collection stops"+suffix)
	acceptKubeletKey(fs, "image-gc-low-threshold", "imageGCLowThresholdPercent")
}

func (o *diskOptions) disk() local.Disk {
	return local.Disk{LogMaxSize: o.logSize(), LogMaxFiles: o.logMaxFiles, ImageHigh: o.imageHigh, ImageLow: cmp.Or(o.imageLow, -1)}
}

// logSize returns --container-log-max-size in bytes, or 0 if the value is invalid.
func (o *diskOptions) logSize() int64 {
	size, err := parseSize(o.logMaxSize)
	if err != nil {
		return 0
	}
	if size.Sign() < 0 {
		return math.MaxInt64 // as in the kubelet, logs are never rotated
	}
	return size.Value()
}

// parseSize parses a byte quantity. It rejects the suffix "m", which means milli in Kubernetes but is usually a typo for mega.
func parseSize(text string) (resource.Quantity, error) {
	if strings.HasSuffix(text, "m") {
		return resource.Quantity{}, errors.New("the suffix m means milli: use M or Mi")
	}
	return resource.ParseQuantity(text)
}

func (o *diskOptions) check() (problems []error) {
	problems = slices.Concat(
		errorIf(o.logSize() <= 0, "--container-log-max-size %q: must be a positive size, e.g. 10Mi (the suffix m means milli)", o.logMaxSize),
		checkAtLeast("container-log-max-files", o.logMaxFiles, 2),
	)
	switch {
	case o.imageHigh < 1 || o.imageHigh > 100:
		problems = append(problems, fmt.Errorf("--image-gc-high-threshold %d: must be a percentage from 1 to 100; 100 keeps all images", o.imageHigh))
	case o.imageLow < 0 || o.imageLow >= o.imageHigh:
		problems = append(problems, fmt.Errorf("--image-gc-low-threshold %d: must be a percentage below --image-gc-high-threshold, which is %d", o.imageLow, o.imageHigh))
	}
	return problems
}

// credentialOptions are the flags for image credential providers. The names match the kubelet's.
type credentialOptions struct {
	config, binDir string
}

// addFlags registers the flags and appends suffix to each help text.
func (o *credentialOptions) addFlags(fs *pflag.FlagSet, suffix string) {
	fs.StringVar(&o.config, "image-credential-provider-config", "", "path on the host of the CredentialProviderConfig, which selects the "+
		"plugins that supply registry credentials; either a file, or a directory of .yaml, .yml and .json files"+suffix)
	fs.StringVar(&o.binDir, "image-credential-provider-bin-dir", "", "directory on the host that contains the credential provider plugins"+suffix)
}

func (o *credentialOptions) check() []error {
	return errorIf((o.config == "") != (o.binDir == ""),
		"--image-credential-provider-config and --image-credential-provider-bin-dir must be used together: set both or neither")
}

// registryConfigFlag is the consent of the host's owner to a registry mirror in containerd's configuration.
const registryConfigFlag = "registry-config-dir"

// mirrorOptions are the host's flags for pulls through the link.
type mirrorOptions struct {
	dir string
}

// addFlags registers the flags and appends suffix to each help text.
func (o *mirrorOptions) addFlags(fs *pflag.FlagSet, suffix string) {
	fs.StringVar(&o.dir, registryConfigFlag, "", "containerd's registry config_path, e.g. /etc/containerd/certs.d, where Tombolo adds "+
		"a temporary hosts.toml to pull an image through the cluster. Not needed if 'tombolo host install' set up containerd"+suffix)
}

func (o *mirrorOptions) check() []error {
	return errorIf(o.dir != "" && (!filepath.IsAbs(o.dir) || strings.Contains(o.dir, ":")),
		"--%s %q: must be one absolute path, e.g. /etc/containerd/certs.d", registryConfigFlag, o.dir)
}

// pluginOptions are the flags for CSI drivers, device plugins and DRA drivers.
type pluginOptions struct {
	enabled bool
}

// addFlags registers the flags and appends suffix to each help text.
func (o *pluginOptions) addFlags(fs *pflag.FlagSet, suffix string) {
	fs.BoolVar(&o.enabled, "plugins", true, "support CSI drivers, device plugins and DRA drivers, and redirect hostPath volumes under "+
		"/var/lib/kubelet to Tombolo's state directory on the host"+suffix)
}

// siteCIDRFlag is the consent of the host's owner to direct traffic within a site.
const siteCIDRFlag = "site-cidr"

// siteOptions are the flags for direct traffic within a site.
type siteOptions struct {
	cidr string
}

// addFlags registers the flags and appends suffix to each help text.
func (o *siteOptions) addFlags(fs *pflag.FlagSet, suffix string) {
	fs.StringVar(&o.cidr, siteCIDRFlag, "", "CIDR of a trusted LAN, e.g. 192.168.1.0/24, over which the host exchanges pod traffic "+
		"directly with hosts whose Nodes have the same tombolo.dev/site label. The direct traffic is neither encrypted nor "+
		"authenticated"+suffix)
}

// prefix returns the CIDR, which is invalid if the flag is unset or malformed.
func (o *siteOptions) prefix() netip.Prefix {
	prefix, _ := netip.ParsePrefix(o.cidr)
	return prefix.Masked()
}

func (o *siteOptions) check() []error {
	addr := o.prefix().Addr()
	return errorIf(o.cidr != "" && (!addr.IsGlobalUnicast() || addr.Is4In6() || o.prefix().IsSingleIP()),
		"--%s %q: must be one unicast CIDR that contains the addresses of all hosts of the site, e.g. 192.168.1.0/24", siteCIDRFlag, o.cidr)
}
