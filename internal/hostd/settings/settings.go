// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"cmp"
	"fmt"
	"math"
	"net/netip"
	"path/filepath"
	"strings"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/tombolo-dev/tombolo/host/local"
	"github.com/tombolo-dev/tombolo/internal/host/local/imagegc"
	"github.com/tombolo-dev/tombolo/internal/host/local/podlogs"
	"github.com/tombolo-dev/tombolo/internal/util/bytesize"
)

// Settings hold the values of the flags that AddFlags describes. Start from Default, because the zero value is not valid.
type Settings struct {
	LogMaxSize          string
	LogMaxFiles         int
	ImageHigh, ImageLow int

	CredentialProviderConfig string
	CredentialProviderBinDir string
	RegistryConfigDir        string

	Plugins  bool
	SiteCIDR string
}

// Default returns the defaults of the flags.
func Default() Settings {
	return Settings{
		LogMaxSize:  resource.NewQuantity(podlogs.DefaultMaxSize, resource.BinarySI).String(),
		LogMaxFiles: podlogs.DefaultMaxFiles,
		ImageHigh:   imagegc.DefaultHigh,
		ImageLow:    imagegc.DefaultLow,
		Plugins:     true,
	}
}

// These flags are the consent of the host's owner to a registry mirror in containerd's configuration, and to a site network.
const (
	RegistryConfigFlag = "registry-config-dir"
	SiteCIDRFlag       = "site-cidr"
)

// AddFlags resets s to Default, and registers its flags with suffix at the end of each help text. The flags for logs and images have the
// kubelet's names.
func (s *Settings) AddFlags(fs *pflag.FlagSet, suffix string) {
	d := Default()
	fs.StringVar(&s.LogMaxSize, "container-log-max-size", d.LogMaxSize,
		"size at which a container log file is rotated, e.g. 50Mi; a negative size disables rotation"+suffix)
	fs.IntVar(&s.LogMaxFiles, "container-log-max-files", d.LogMaxFiles,
		"maximum number of log files per container, including the current one; at least 2"+suffix)
	fs.IntVar(&s.ImageHigh, "image-gc-high-threshold", d.ImageHigh, "percent of disk usage at which unused images are garbage "+
		"collected; 100 disables image garbage collection. Values from 86 to 99 are treated as 85, because DiskPressure begins at 85 "+
		"percent"+suffix)
	fs.IntVar(&s.ImageLow, "image-gc-low-threshold", d.ImageLow, "percent of disk usage at which image garbage collection stops"+suffix)
	fs.StringVar(&s.CredentialProviderConfig, "image-credential-provider-config", "", "path on the host of the CredentialProviderConfig, "+
		"which selects the plugins that supply registry credentials; either a file, or a directory of .yaml, .yml and .json files"+suffix)
	fs.StringVar(&s.CredentialProviderBinDir, "image-credential-provider-bin-dir", "",
		"directory on the host that contains the credential provider plugins"+suffix)
	fs.StringVar(&s.RegistryConfigDir, RegistryConfigFlag, "", "containerd's registry config_path, e.g. /etc/containerd/certs.d, where "+
		"Tombolo adds a temporary hosts.toml to pull an image through the cluster. Not needed if 'tombolo host install' set up "+
		"containerd"+suffix)
	fs.BoolVar(&s.Plugins, "plugins", d.Plugins, "support CSI drivers, device plugins and DRA drivers, and redirect hostPath volumes "+
		"under /var/lib/kubelet to Tombolo's state directory on the host"+suffix)
	fs.StringVar(&s.SiteCIDR, SiteCIDRFlag, "", "CIDR of a trusted LAN, e.g. 192.168.1.0/24, over which the host exchanges pod traffic "+
		"directly with hosts whose Nodes have the same tombolo.dev/site label. The direct traffic is neither encrypted nor "+
		"authenticated"+suffix)
}

// Check returns an error for each invalid flag.
func (s *Settings) Check() (problems []error) {
	reject := func(format string, args ...any) { problems = append(problems, fmt.Errorf(format, args...)) }
	if s.logBytes() <= 0 {
		reject("--container-log-max-size %q: must be a positive size, e.g. 10Mi (the suffix m means milli)", s.LogMaxSize)
	}
	if s.LogMaxFiles < 2 {
		reject("--container-log-max-files %d: must be at least 2", s.LogMaxFiles)
	}
	switch {
	case s.ImageHigh < 1 || s.ImageHigh > 100:
		reject("--image-gc-high-threshold %d: must be a percentage from 1 to 100; 100 keeps all images", s.ImageHigh)
	case s.ImageLow < 0 || s.ImageLow >= s.ImageHigh:
		reject("--image-gc-low-threshold %d: must be a percentage below --image-gc-high-threshold, which is %d", s.ImageLow, s.ImageHigh)
	}
	if (s.CredentialProviderConfig == "") != (s.CredentialProviderBinDir == "") {
		reject("--image-credential-provider-config and --image-credential-provider-bin-dir must be used together: set both or neither")
	}
	if dir := s.RegistryConfigDir; dir != "" && (!filepath.IsAbs(dir) || strings.Contains(dir, ":")) {
		reject("--%s %q: must be one absolute path, e.g. /etc/containerd/certs.d", RegistryConfigFlag, dir)
	}
	if lan := s.SiteNetwork(); s.SiteCIDR != "" && (!lan.Addr().IsGlobalUnicast() || lan.Addr().Is4In6() || lan.IsSingleIP()) {
		reject("--%s %q: must be one unicast CIDR that contains the addresses of all hosts of the site network, e.g. 192.168.1.0/24",
			SiteCIDRFlag, s.SiteCIDR)
	}
	return problems
}

// Disk returns the settings for log rotation and image garbage collection.
func (s *Settings) Disk() local.Disk {
	return local.Disk{LogMaxSize: s.logBytes(), LogMaxFiles: s.LogMaxFiles, ImageHigh: s.ImageHigh, ImageLow: cmp.Or(s.ImageLow, -1)}
}

// logBytes returns LogMaxSize in bytes, or 0 if it is invalid.
func (s *Settings) logBytes() int64 {
	size, err := bytesize.Parse(s.LogMaxSize)
	if err != nil {
		return 0
	}
	if size.Sign() < 0 {
		return math.MaxInt64 // as in the kubelet, logs are never rotated
	}
	return size.Value()
}

// SiteNetwork returns SiteCIDR as a prefix, which is invalid if SiteCIDR is empty or malformed.
func (s *Settings) SiteNetwork() netip.Prefix {
	prefix, _ := netip.ParsePrefix(s.SiteCIDR)
	return prefix.Masked()
}
