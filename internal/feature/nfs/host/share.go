// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"unicode"

	"github.com/containerd/errdefs"

	nfspb "github.com/tombolo-dev/tombolo/internal/feature/nfs/pb"
	"github.com/tombolo-dev/tombolo/internal/host/policy"
	"github.com/tombolo-dev/tombolo/internal/util/dnsname"
)

// share is a validated request.
type share struct {
	// server is an IP address without brackets, or a hostname.
	server, path string
	// options has one option per element.
	options []string
}

func parseShare(r *nfspb.MountRequest) (share, error) {
	s := share{server: r.GetServer(), path: r.GetPath()}
	if address, err := netip.ParseAddr(strings.Trim(s.server, "[]")); err == nil && address.Zone() == "" {
		s.server = address.Unmap().String()
	} else if !dnsname.IsHostname(s.server) {
		return s, invalid("nfs.server %q must be a hostname or an IP address, without a port or a path", s.server)
	}
	if !strings.HasPrefix(s.path, "/") || strings.ContainsFunc(s.path, unicode.IsControl) {
		return s, invalid("nfs.path %q must be an absolute path without control characters", s.path)
	}
	for option := range strings.SplitSeq(strings.Join(r.GetOptions(), ","), ",") {
		option = strings.TrimSpace(option)
		switch {
		case strings.ContainsFunc(option, unicode.IsControl), slices.Contains([]string{"remount", "bind", "rbind", "move"}, option):
			return s, invalid("%q is not an option of an NFS mount; remove it from mountOptions", option)
		case option != "" && option != "bg":
			s.options = append(s.options, option)
		}
	}
	return s, nil
}

func invalid(format string, args ...any) error {
	return fmt.Errorf("%s: %w", fmt.Sprintf(format, args...), errdefs.ErrInvalidArgument)
}

// check applies the host policy, which is nil if the host has none.
func (s share) check(p *policy.Policy) error {
	if p == nil {
		return nil
	}
	if !p.AllowsNFSServer(s.server) {
		return fmt.Errorf("host policy does not allow the NFS server %s (allow.nfsServers): %w", s.server, errdefs.ErrPermissionDenied)
	}
	for _, name := range []string{"addr", "mountaddr", "mounthost"} {
		if s.hasOption(name) {
			return fmt.Errorf("host policy does not allow the mount option %s, which names another server (denied by every policy): %w",
				name, errdefs.ErrPermissionDenied)
		}
	}
	return nil
}

func (s share) hasOption(name string) bool {
	return slices.ContainsFunc(s.options, func(option string) bool { return strings.HasPrefix(option, name+"=") })
}

// source returns the share in the notation of mount.nfs.
func (s share) source() string {
	if strings.Contains(s.server, ":") {
		return "[" + s.server + "]:" + s.path
	}
	return s.server + ":" + s.path
}

// arguments returns the arguments of mount.nfs. With -n, the helper records nothing that only umount(8) would remove.
func (s share) arguments(target string) []string {
	options := s.options
	if !s.hasOption("retry") {
		options = append([]string{"retry=0"}, options...)
	}
	return []string{s.source(), target, "-n", "-o", strings.Join(options, ",")}
}
