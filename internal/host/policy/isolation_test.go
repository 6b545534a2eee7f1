// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/host"
)

// merge adds fields in the protobuf text format to a message.
func merge[M proto.Message](t *testing.T, into M, text string) M {
	t.Helper()
	fields := into.ProtoReflect().New().Interface()
	if err := prototext.Unmarshal([]byte(text), fields); err != nil {
		t.Fatal(err)
	}
	proto.Merge(into, fields)
	return into
}

func requireVerdict(t *testing.T, err error, denied string) {
	t.Helper()
	if denied == "" {
		requireAllowed(t, err)
	} else {
		requireRefused(t, err, denied)
	}
}

func TestSandboxIsolation(t *testing.T) {
	m := newMachine(t)
	const ports = `hostPorts: [80, "443", 8000-8100, 022]`
	for _, tt := range []struct{ allow, config, denied string }{
		{"", "port_mappings {host_port: 22}", "host port 22 (allow.hostPorts)"},
		{"", `port_mappings {host_port: 53 protocol: UDP host_ip: "127.0.0.1"}`, "host port 53"},
		{"", "port_mappings {container_port: 22}", ""},
		{"privileged: true, hostNamespaces: [network]", "port_mappings {host_port: 22}", "host port 22"},
		{"hostNamespaces: [network]", "port_mappings {host_port: 22} linux {security_context {namespace_options {network: NODE}}}", ""},
		{ports, "port_mappings [{host_port: 80}, {host_port: 443}, {host_port: 8000}, {host_port: 8100 protocol: SCTP}, {host_port: 22}]", ""},
		{ports, "port_mappings [{host_port: 80}, {host_port: 7999}]", "allow host port 7999"},
		{ports, "port_mappings {host_port: 8101}", "host port 8101"},
		{ports, "port_mappings {host_port: 65616}", "host port 65616"},

		{"", `linux {sysctls {key: "net.ipv4.tcp_syncookies"}}`, ""},
		{"", `linux {sysctls {key: "kernel.msgmax"}}`, "sysctl kernel.msgmax (allow.unsafeSysctls)"},
		{"unsafeSysctls: [kernel.msg*, net/core/somaxconn]", `linux {sysctls [{key: "kernel.msgmax"}, {key: "net.core.somaxconn"}]}`, ""},
		{"unsafeSysctls: [kernel.msg]", `linux {sysctls {key: "kernel.msgmax"}}`, "kernel.msgmax"},
		{`unsafeSysctls: ["*"]`, `linux {sysctls {key: "kernel.msgmax"}}`, ""},
		{"", `linux {sysctls {key: "a\033\nb"}}`, `sysctl a\x1b\nb`},
	} {
		err := m.policy(t, "allow: {"+tt.allow+"}").Sandbox(t.Context(), merge(t, &runtimeapi.PodSandboxConfig{}, tt.config))
		t.Run(tt.config, func(t *testing.T) { requireVerdict(t, err, tt.denied) })
	}
}

func TestCgroupParentMustBeTombolos(t *testing.T) {
	p := newMachine(t).policy(t, "allow: {privileged: true}")
	for denied, parents := range map[string][]string{
		"":              {"", "/tombolo/kubepods/burstable/pod1-2", "tombolo-kubepods-burstable-pod1_2.slice", "tombolo-kubepods.slice"},
		"cgroup parent": {"/", "/kubepods", "/tombolo2", "/tombolo/../x", "system.slice", "/tombolo/system.slice", "tombolox.slice", "/tombolo/a:b:c"},
	} {
		for _, parent := range parents {
			t.Run(parent, func(t *testing.T) {
				sandbox := &runtimeapi.PodSandboxConfig{Linux: &runtimeapi.LinuxPodSandboxConfig{CgroupParent: parent}}
				requireVerdict(t, p.Sandbox(t.Context(), sandbox), denied)
				requireVerdict(t, create(p, plain(), sandbox), denied)
			})
		}
	}
}

func TestConfinementOfSandboxesAndContainers(t *testing.T) {
	m := newMachine(t)
	seccomp := func(path string) string { return `seccomp {profile_type: Localhost localhost_ref: "` + path + `"}` }
	for _, tt := range []struct{ allow, security, denied string }{
		{"", "apparmor {profile_type: Unconfined}", "AppArmor profile Unconfined (allow.unconfinedAppArmor)"},
		{"", `apparmor {profile_type: Localhost localhost_ref: "unconfined"}`, "AppArmor"},
		{"", `apparmor {profile_type: Localhost localhost_ref: "web"}`, ""},
		{"unconfinedAppArmor: true", "apparmor {profile_type: Unconfined}", ""},
		{"", `selinux_options {type: "spc_t"}`, "SELinux type spc_t (allow.seLinuxTypes)"},
		{"", `selinux_options {type: "container_init_t" level: "s0:c1,c2"}`, ""},
		{"seLinuxTypes: [spc_t]", `selinux_options {type: "spc_t"}`, ""},
		{"", `selinux_options {user: "unconfined_u"}`, "SELinux user or role (allow.privileged)"},
		{"", `selinux_options {role: "sysadm_r"}`, "SELinux user or role"},
		{"privileged: true", `selinux_options {role: "sysadm_r" type: "spc_t"} apparmor {profile_type: Unconfined}`, ""},
		{"", "seccomp {profile_type: Unconfined}", ""},
		{"", seccomp(m.root + "/seccomp/a.json"), ""},
		{"", seccomp(m.pods + "/u/volumes/plugin/profiles/a.json"), ""},
		{"", seccomp(m.root + "/seccomp/../secret/a"), "seccomp profile"},
		{"", `seccomp_profile_path: "localhost/` + m.secret + `"`, "seccomp profile " + m.secret},
	} {
		t.Run(tt.security, func(t *testing.T) {
			p, text := m.policy(t, "allow: {"+tt.allow+"}"), "linux {security_context {"+tt.security+"}}"
			requireVerdict(t, p.Sandbox(t.Context(), merge(t, &runtimeapi.PodSandboxConfig{}, text)), tt.denied)
			requireVerdict(t, create(p, merge(t, plain(), text), nil), tt.denied)
		})
	}
	requireRefused(t, create(m.policy(t, ""), merge(t, plain(), `linux {security_context {apparmor_profile: "unconfined"}}`), nil), "AppArmor")
}

func TestContainerSandboxConfigIsChecked(t *testing.T) {
	p := newMachine(t).policy(t, "")
	requireAllowed(t, create(p, plain(), merge(t, &runtimeapi.PodSandboxConfig{}, `port_mappings {host_port: 22} linux {sysctls {key: "kernel.msgmax"}}`)))
	const hostNetwork = "linux {security_context {namespace_options {network: NODE}}}"
	for _, cfg := range []*runtimeapi.ContainerConfig{plain(), merge(t, plain(), hostNetwork)} {
		err := create(p, cfg, merge(t, &runtimeapi.PodSandboxConfig{}, hostNetwork))
		requireRefused(t, err, "allow the host network namespace (allow.hostNamespaces): ")
	}
}

func TestReadOnlySubPathCannotBeMountedReadWrite(t *testing.T) {
	m := newMachine(t)
	p := m.policy(t, "")
	path := filepath.Join(m.pods, "u", "volume-subpaths", "v", "main", "0"+host.ReadOnlySubPathSuffix)
	for _, path := range []string{path, path + "/", path + "/."} {
		requireRefused(t, create(p, merge(t, plain(), `mounts {host_path: "`+path+`"}`), nil), "for writing (allow.hostPaths)")
	}
	checked, err := p.Container(t.Context(), merge(t, plain(), `mounts {host_path: "`+path+`" readonly: true selinux_relabel: true}`), nil)
	if err != nil || checked.GetMounts()[0].GetSelinuxRelabel() {
		t.Errorf("got %v, %v; want a mount without relabeling", checked.GetMounts(), err)
	}
}

func TestCgroupAccessUlimitsAndBaseProfilesAreChecked(t *testing.T) {
	m := newMachine(t)
	const base = `seccomp {profile_type: OCI base_profile {type: Localhost localhost_ref: "/etc/shadow"}}`
	for _, tt := range []struct{ allow, security, denied string }{
		{"", "namespace_options {cgroupns_options {mode: NODE}}", "the host cgroup namespace (allow.privileged)"},
		{"", "namespace_options {cgroupns_options {mode: CONTAINER}}", ""},
		{"", "cgroup_mount_mode: CGROUP_MOUNT_MODE_READ_WRITE", "a writable cgroup filesystem (allow.privileged)"},
		{"", "cgroup_mount_mode: CGROUP_MOUNT_MODE_READ_ONLY", ""},
		{"", `ulimits {name: "rtprio"}`, "ulimits (allow.privileged)"},
		{"privileged: true", `ulimits {name: "rtprio"}`, ""},
		{"privileged: true", base, "seccomp profile /etc/shadow"},
	} {
		cfg := merge(t, plain(), "linux {security_context {"+tt.security+"}}")
		requireVerdict(t, create(m.policy(t, "allow: {"+tt.allow+"}"), cfg, nil), tt.denied)
	}
}

// TestEveryCRIFieldWasReviewed fails when a CRI upgrade adds a field, which the host would otherwise forward unchecked. Either check
// the field or list it under "What no policy checks" in doc.go, then add it here.
func TestEveryCRIFieldWasReviewed(t *testing.T) {
	reviewed := map[protoreflect.Name]string{
		"RunPodSandboxRequest":  "config runtime_handler",
		"PodSandboxConfig":      "metadata hostname log_directory dns_config port_mappings labels annotations linux windows pod_network",
		"PodSandboxMetadata":    "name uid namespace attempt",
		"DNSConfig":             "servers searches options",
		"PortMapping":           "protocol container_port host_port host_ip",
		"LinuxPodSandboxConfig": "cgroup_parent security_context sysctls overhead resources",
		"LinuxSandboxSecurityContext": "namespace_options selinux_options run_as_user run_as_group readonly_rootfs supplemental_groups " +
			"supplemental_groups_policy privileged seccomp apparmor seccomp_profile_path",
		"NamespaceOption":     "network pid ipc target_id userns_options cgroupns_options",
		"CgroupNamespace":     "mode",
		"UserNamespace":       "mode uids gids",
		"IDMapping":           "host_id container_id length",
		"SELinuxOption":       "user role type level",
		"Int64Value":          "value",
		"SecurityProfile":     "profile_type localhost_ref oci_ref base_profile",
		"SecurityProfileBase": "type localhost_ref",
		"LinuxContainerResources": "cpu_period cpu_quota cpu_shares memory_limit_in_bytes oom_score_adj cpuset_cpus cpuset_mems " +
			"hugepage_limits unified memory_swap_limit_in_bytes",
		"HugepageLimit":          "page_size limit",
		"CreateContainerRequest": "pod_sandbox_id config sandbox_config",
		"ContainerConfig": "metadata image command args working_dir envs mounts devices labels annotations log_path stdin stdin_once " +
			"tty linux windows CDI_devices stop_signal",
		"ContainerMetadata": "name attempt",
		"ImageSpec":         "image annotations user_specified_image runtime_handler image_ref",
		"KeyValue":          "key value",
		"Mount": "container_path host_path readonly selinux_relabel propagation uidMappings gidMappings recursive_read_only " +
			"image image_sub_path mount_options",
		"Device":               "container_path host_path permissions",
		"LinuxContainerConfig": "resources security_context",
		"LinuxContainerSecurityContext": "capabilities privileged namespace_options selinux_options run_as_user run_as_group run_as_username " +
			"readonly_rootfs supplemental_groups supplemental_groups_policy no_new_privs masked_paths readonly_paths " +
			"seccomp apparmor apparmor_profile seccomp_profile_path cgroup_mount_mode ulimits",
		"Ulimit":     "name soft hard",
		"Capability": "add_capabilities drop_capabilities add_ambient_capabilities",
		"CDIDevice":  "name",
	}
	var visit func(protoreflect.MessageDescriptor)
	visit = func(message protoreflect.MessageDescriptor) {
		for i := range message.Fields().Len() {
			field := message.Fields().Get(i)
			if !slices.Contains(strings.Fields(reviewed[message.Name()]), string(field.Name())) {
				t.Errorf("%s was not reviewed", field.FullName())
			}
			if field.Message() != nil && !field.IsMap() && field.Name() != "windows" {
				visit(field.Message())
			}
		}
	}
	visit((&runtimeapi.RunPodSandboxRequest{}).ProtoReflect().Descriptor())
	visit((&runtimeapi.CreateContainerRequest{}).ProtoReflect().Descriptor())
}
