// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"context"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"k8s.io/component-helpers/node/util/sysctl"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// containerTypes are the SELinux types that the baseline Pod Security Standard allows. The runtime chooses if the type is empty.
var containerTypes = []string{"", "container_t", "container_init_t", "container_kvm_t", "container_engine_t"}

// Tombolo's cgroup and its descendants, as the cgroupfs and systemd drivers name them.
var (
	ownCgroup = regexp.MustCompile(`^/tombolo(/[-\w]+)*$`)
	ownSlice  = regexp.MustCompile(`^tombolo(-\w+)*\.slice$`)
)

// securityProfiles are the settings that the security contexts of sandboxes and containers have in common.
type securityProfiles interface {
	GetApparmor() *runtimeapi.SecurityProfile
	GetSelinuxOptions() *runtimeapi.SELinuxOption
	GetSeccomp() *runtimeapi.SecurityProfile
	GetSeccompProfilePath() string
}

// hostPorts checks a sandbox's port mappings. The runtime maps no ports for a pod in the host's network namespace.
func (p *Policy) hostPorts(cfg *runtimeapi.PodSandboxConfig) []string {
	if cfg.GetLinux().GetSecurityContext().GetNamespaceOptions().GetNetwork() == runtimeapi.NamespaceMode_NODE {
		return nil
	}
	var problems []string
	for _, mapping := range cfg.GetPortMappings() {
		port := mapping.GetHostPort()
		if port != 0 && !listsPort(p.allow.HostPorts, port) {
			problems = append(problems, fmt.Sprintf("host port %d (allow.hostPorts)", port))
		}
	}
	return problems
}

func listsPort(ranges []string, port int32) bool {
	return slices.ContainsFunc(ranges, func(text string) bool {
		first, last, _ := portRange(text)
		return first <= port && port <= last
	})
}

func (p *Policy) sysctls(values map[string]string) []string {
	var problems []string
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if _, safe := cri.SafeSysctl(name); !safe && !slices.ContainsFunc(p.allow.UnsafeSysctls, func(pattern string) bool {
			prefix, isPrefix := strings.CutSuffix(sysctl.NormalizeName(pattern), "*")
			return name == prefix || isPrefix && strings.HasPrefix(name, prefix)
		}) {
			problems = append(problems, "sysctl "+name+" (allow.unsafeSysctls)")
		}
	}
	return problems
}

// cgroupParent denies a parent outside Tombolo's cgroup, where a pod would use up the limits of the host's services. Of a slice,
// the runtime uses only the last path element.
func cgroupParent(cfg *runtimeapi.PodSandboxConfig) []string {
	parent := cfg.GetLinux().GetCgroupParent()
	if parent == "" || ownCgroup.MatchString(parent) || ownSlice.MatchString(path.Base(parent)) {
		return nil
	}
	return []string{"cgroup parent " + parent + never}
}

// confinement checks the seccomp, AppArmor and SELinux settings. legacyAppArmor is the deprecated string field of a container,
// which containerd still applies.
func (p *Policy) confinement(ctx context.Context, s securityProfiles, legacyAppArmor string) []string {
	var problems []string
	legacySeccomp, isLocal := strings.CutPrefix(s.GetSeccompProfilePath(), "localhost/")
	if isLocal {
		problems = p.seccompProfile(ctx, legacySeccomp)
	}
	if s.GetSeccomp().GetProfileType() == runtimeapi.SecurityProfile_Localhost {
		problems = append(problems, p.seccompProfile(ctx, s.GetSeccomp().GetLocalhostRef())...)
	}
	if base := s.GetSeccomp().GetBaseProfile(); base.GetType() == runtimeapi.SecurityProfileBase_Localhost {
		problems = append(problems, p.seccompProfile(ctx, base.GetLocalhostRef())...)
	}
	if p.allow.Privileged {
		return problems
	}
	unconfined := func(name string) bool { return strings.HasSuffix("/"+name, "/unconfined") }
	if appArmor := s.GetApparmor(); !p.allow.UnconfinedAppArmor &&
		(appArmor.GetProfileType() == runtimeapi.SecurityProfile_Unconfined || unconfined(appArmor.GetLocalhostRef()) || unconfined(legacyAppArmor)) {
		problems = append(problems, "AppArmor profile Unconfined (allow.unconfinedAppArmor)")
	}
	label := s.GetSelinuxOptions()
	if !slices.Contains(containerTypes, label.GetType()) && !slices.Contains(p.allow.SELinuxTypes, label.GetType()) {
		problems = append(problems, "SELinux type "+label.GetType()+" (allow.seLinuxTypes)")
	}
	if label.GetUser() != "" || label.GetRole() != "" {
		problems = append(problems, "an SELinux user or role (allow.privileged)")
	}
	return problems
}

// seccompProfile checks the path of a Localhost profile, which the runtime reads as root. The host's own profiles are next to the
// pod directories and may be symlinks; those that the node copied are in a pod directory.
func (p *Policy) seccompProfile(ctx context.Context, file string) []string {
	own := filepath.Join(filepath.Dir(p.dirs.Pods), "seccomp")
	if cleanAbsolute(file) && (within(own, file) || within(resolved(ctx, p.dirs.Pods), resolved(ctx, file))) {
		return nil
	}
	return []string{"seccomp profile " + file + never}
}
