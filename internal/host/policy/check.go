// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/containerd/errdefs"
	"google.golang.org/protobuf/proto"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/lookup"
	"github.com/tombolo-dev/tombolo/internal/pluginapi"
	"github.com/tombolo-dev/tombolo/internal/util/safetext"
)

// containerdLabelPrefix marks labels that control containerd. With the log URI label, containerd's restart monitor runs an
// arbitrary host binary as root (CVE-2026-53488).
const containerdLabelPrefix = "containerd.io/"

// never ends the description of a violation that no policy key allows. Every other description ends with its key.
const never = " (denied by every policy)"

// Sandbox checks a RunPodSandbox request. A denial is PermissionDenied and lists every violation with its policy key.
func (p *Policy) Sandbox(ctx context.Context, cfg *runtimeapi.PodSandboxConfig) error {
	security := cfg.GetLinux().GetSecurityContext()
	problems := p.namespaces(security.GetNamespaceOptions())
	if security.GetPrivileged() && !p.allow.Privileged {
		problems = append(problems, "privileged pods (allow.privileged)")
	}
	problems = slices.Concat(problems, p.hostPorts(cfg), p.sysctls(cfg.GetLinux().GetSysctls()), cgroupParent(cfg), p.confinement(ctx, security, ""))
	// The runtime creates log files as root at any requested path.
	if dir := cfg.GetLogDirectory(); dir != "" && !within(resolved(ctx, p.dirs.Logs), resolved(ctx, dir)) {
		problems = append(problems, "logs at "+dir+never)
	}
	return denial(ctx, append(problems, containerdLabels(cfg.GetLabels())...))
}

// Container checks a CreateContainer request. It returns a copy of cfg with symlinks resolved in host paths, except under the pod
// directories, and with the default masked and read-only paths added. The runtime derives the log path, the cgroup and the /sys
// mount from the sandbox config in the request, so that is the one to pass. Its other settings took effect with the sandbox and
// are not checked again, so that containers can restart in a sandbox that predates a rule.
func (p *Policy) Container(ctx context.Context, cfg *runtimeapi.ContainerConfig, sandbox *runtimeapi.PodSandboxConfig) (*runtimeapi.ContainerConfig, error) {
	cfg = proto.CloneOf(cfg)
	security := cfg.GetLinux().GetSecurityContext()
	problems := p.namespaces(security.GetNamespaceOptions())
	problems = append(problems, p.namespaces(sandbox.GetLinux().GetSecurityContext().GetNamespaceOptions())...)
	problems = append(problems, cgroupParent(sandbox)...)
	problems = append(problems, p.confinement(ctx, security, security.GetApparmorProfile())...) //nolint:staticcheck // containerd still applies it
	if !p.allow.Privileged {
		problems = append(problems, privileges(cfg)...)
		if security != nil {
			cri.AddDefaultMaskedPaths(security)
		}
	}
	problems = append(problems, containerdLabels(cfg.GetLabels())...)
	problems = append(problems, p.capabilities(security.GetCapabilities())...)
	problems = append(problems, p.devices(ctx, cfg, sandbox.GetMetadata().GetUid())...)
	for _, mount := range cfg.GetMounts() {
		problems = append(problems, p.mount(ctx, mount)...)
	}
	if log := cfg.GetLogPath(); log != "" && !within(resolved(ctx, p.dirs.Logs), resolved(ctx, filepath.Join(sandbox.GetLogDirectory(), log))) {
		problems = append(problems, "logs at "+filepath.Join(sandbox.GetLogDirectory(), log)+never)
	}
	return cfg, denial(ctx, problems)
}

// Volume checks a volume and returns it with /var/lib/kubelet mapped and symlinks resolved in its host path.
func (p *Policy) Volume(ctx context.Context, v host.Volume) (host.Volume, error) {
	v = pluginapi.Root(p.dirs.Kubelet).MapVolume(v)
	path := v.HostPath
	if v.Local != nil {
		path = v.Local.Path
	}
	if path == "" {
		return v, nil
	}
	path = resolved(ctx, path)
	var problems []string
	switch {
	case v.Local != nil && v.Local.Block: // checked again as a container device
		problems = p.device(ctx, v.Local.Path, path)
	case v.Local != nil:
		// A volume with mount options is bind-mounted under the pod directory, where Container cannot check for write access.
		readOnly := v.Local.FSGroup == nil && len(v.Local.MountOptions) == 0
		problems = p.path(ctx, v.Local.Path, path, readOnly)
	default:
		problems = p.path(ctx, v.HostPath, path, !strings.HasSuffix(v.HostPathType, "OrCreate"))
	}
	if err := denial(ctx, problems); err != nil {
		return v, err
	}
	if v.NoLinks = true; v.Local != nil {
		local := *v.Local
		local.Path = path
		local.InPlace = !v.Local.Block && len(p.path(ctx, v.Local.Path, path, false)) > 0
		v.Local = &local
	} else {
		v.HostPath = path
	}
	return v, nil
}

func (p *Policy) namespaces(o *runtimeapi.NamespaceOption) []string {
	var problems []string
	for _, ns := range []struct {
		name string
		mode runtimeapi.NamespaceMode
	}{{NamespaceNetwork, o.GetNetwork()}, {NamespacePID, o.GetPid()}, {NamespaceIPC, o.GetIpc()}} {
		if ns.mode == runtimeapi.NamespaceMode_NODE && !slices.Contains(p.allow.HostNamespaces, ns.name) {
			problems = append(problems, "the host "+ns.name+" namespace (allow.hostNamespaces)")
		}
	}
	return problems
}

// privileges lists the settings in cfg that require allow.privileged.
func privileges(cfg *runtimeapi.ContainerConfig) []string {
	var problems []string
	security := cfg.GetLinux().GetSecurityContext()
	if security.GetPrivileged() {
		problems = append(problems, "privileged containers (allow.privileged)")
	} else if len(security.GetMaskedPaths()) == 0 || len(security.GetReadonlyPaths()) == 0 {
		problems = append(problems, "all of /proc and /sys with procMount Unmasked (allow.privileged)")
	}
	if security.GetNamespaceOptions().GetCgroupnsOptions().GetMode() == runtimeapi.NamespaceMode_NODE {
		problems = append(problems, "the host cgroup namespace (allow.privileged)")
	}
	if security.GetCgroupMountMode() == runtimeapi.CgroupMountMode_CGROUP_MOUNT_MODE_READ_WRITE {
		problems = append(problems, "a writable cgroup filesystem (allow.privileged)")
	}
	if len(security.GetUlimits()) > 0 {
		problems = append(problems, "ulimits (allow.privileged)")
	}
	for _, m := range cfg.GetMounts() {
		if m.GetPropagation() == runtimeapi.MountPropagation_PROPAGATION_BIDIRECTIONAL {
			problems = append(problems, "Bidirectional mount propagation at "+m.GetContainerPath()+" (allow.privileged)")
		}
	}
	return problems
}

func containerdLabels(labels map[string]string) []string {
	var problems []string
	for _, key := range slices.Sorted(maps.Keys(labels)) {
		if strings.HasPrefix(key, containerdLabelPrefix) {
			problems = append(problems, "label "+key+never)
		}
	}
	return problems
}

func (p *Policy) capabilities(c *runtimeapi.Capability) []string {
	var problems []string
	for _, name := range slices.Concat(c.GetAddCapabilities(), c.GetAddAmbientCapabilities()) {
		if slices.Contains(p.allow.Capabilities, Any) || slices.Contains(p.allow.Capabilities, capability(name)) {
			continue
		}
		problems = append(problems, "capability "+name+" (allow.capabilities)")
	}
	return problems
}

// devices checks a container's devices and resolves the symlinks in their host paths in place.
func (p *Policy) devices(ctx context.Context, cfg *runtimeapi.ContainerConfig, uid string) []string {
	var problems []string
	for _, d := range cfg.GetDevices() {
		target := resolved(ctx, d.GetHostPath())
		if target == "" || !p.publishedDevice(uid, d.GetHostPath()) {
			problems = append(problems, p.device(ctx, d.GetHostPath(), target)...)
		}
		d.HostPath = target
	}
	problems = append(problems, p.cdiDevices(cfg)...)
	slices.Sort(problems)
	return problems
}

// device checks a device path. target is path with symlinks resolved.
func (p *Policy) device(ctx context.Context, path, target string) []string {
	allows := func(entry string) bool {
		matches, _ := filepath.Match(entry, target) // an entry that is no valid pattern is only a path
		return matches || within(resolved(ctx, entry), target)
	}
	if slices.ContainsFunc(p.allow.Devices, allows) {
		return nil
	}
	return []string{"device " + path + " (allow.devices)"}
}

// mount checks a container mount and resolves the symlinks in its host path in place. Image mounts have no host path, and paths
// under the pod directories were created by the host, so both are allowed. SELinux relabeling counts as a write.
func (p *Policy) mount(ctx context.Context, m *runtimeapi.Mount) []string {
	if len(m.GetMountOptions()) > 0 { // containerd up to 2.4 ignores them, and "rw" would bypass the read-only check below
		return []string{"mount options at " + m.GetContainerPath() + never}
	}
	path := m.GetHostPath()
	if path == "" {
		return nil
	}
	target := resolved(ctx, path)
	if pods := resolved(ctx, p.dirs.Pods); within(p.dirs.Pods, path) && within(pods, target) && target != pods {
		return podDirMount(m, target)
	}
	m.HostPath = target
	if m.GetReadonly() && len(p.path(ctx, path, target, false)) > 0 {
		m.SelinuxRelabel = false // the policy allows only reading this path
	}
	return p.path(ctx, path, target, m.GetReadonly())
}

// podDirMount checks a mount from a pod directory, where only the subPaths of read-only host paths are restricted.
func podDirMount(m *runtimeapi.Mount, target string) []string {
	if !strings.HasSuffix(target, host.ReadOnlySubPathSuffix) {
		return nil
	}
	m.SelinuxRelabel = false
	if m.GetReadonly() {
		return nil
	}
	return []string{"the subPath at " + m.GetContainerPath() + " for writing (allow.hostPaths)"}
}

// path checks a host path against allow.plugins and allow.hostPaths. target is path with symlinks resolved.
func (p *Policy) path(ctx context.Context, path, target string, readOnly bool) []string {
	keys, allowed := p.pluginPath(ctx, target)
	if allowed {
		return nil
	}
	for _, dir := range p.allow.HostPaths {
		if within(resolved(ctx, dir.Path), target) && (readOnly || !dir.ReadOnly) {
			return nil
		}
	}
	if readOnly {
		return []string{"host path " + path + " (" + cmp.Or(keys, "allow.hostPaths") + ")"}
	}
	return []string{"host path " + path + " for writing (" + cmp.Or(keys, "allow.hostPaths") + ")"}
}

// within reports whether path is dir or is under it.
func within(dir, path string) bool {
	if dir == "" || path == "" {
		return false
	}
	rel, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(rel)
}

// resolved resolves the symlinks in the existing part of path. It returns "" on failure or if ctx is done first.
func resolved(ctx context.Context, path string) string {
	if !filepath.IsAbs(path) {
		return ""
	}
	path = filepath.Clean(path)
	found, _ := lookup.Once(ctx, "resolve "+path, func() (string, error) { return resolve(path), nil })
	return found
}

func resolve(path string) string {
	rest := ""
	for {
		target, err := filepath.EvalSymlinks(path)
		switch {
		case err == nil:
			return filepath.Join(target, rest)
		case !errors.Is(err, fs.ErrNotExist) || path == "/" || exists(path):
			return "" // includes a dangling symlink
		}
		rest = filepath.Join(filepath.Base(path), rest)
		path = filepath.Dir(path)
	}
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

func denial(ctx context.Context, problems []string) error {
	if len(problems) == 0 {
		return nil
	}
	if err := ctx.Err(); err != nil { // the violations may be due to unresolved paths
		return fmt.Errorf("checking the host policy: %w", err)
	}
	seen := map[string]bool{}
	problems = slices.DeleteFunc(problems, func(problem string) bool {
		repeated := seen[problem]
		seen[problem] = true
		return repeated
	})
	return fmt.Errorf("host policy does not allow %s: %w", safetext.Escape(strings.Join(problems, ", ")), errdefs.ErrPermissionDenied)
}
