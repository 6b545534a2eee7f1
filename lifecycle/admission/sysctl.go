// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package admission

import (
	"fmt"
	"regexp"
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/version"
	sysctlhelper "k8s.io/component-helpers/node/util/sysctl"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// reasonSysctl is the kubelet's rejection reason for a forbidden sysctl.
const reasonSysctl = "SysctlForbidden"

// maxSysctl is the API server's maximum length for a sysctl name.
const maxSysctl = 253

// sysctlPattern matches the API server's format for a sysctl name, with an optional trailing wildcard.
var sysctlPattern = regexp.MustCompile(`^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[./])*([a-z0-9][-_a-z0-9]*)?[a-z0-9*]$`)

// ValidateSysctlPattern validates an --allowed-unsafe-sysctls entry, which is a sysctl name or a prefix followed by "*". Only
// namespaced sysctls can be allowed.
func ValidateSysctlPattern(pattern string) error {
	if len(pattern) > maxSysctl || !sysctlPattern.MatchString(pattern) {
		return fmt.Errorf("sysctl %q must have at most %d characters and match regex %s", pattern, maxSysctl, sysctlPattern)
	}
	if ns, name, _ := sysctlhelper.GetNamespace(pattern); ns == sysctlhelper.UnknownNamespace {
		return fmt.Errorf("the sysctls %q are not known to be namespaced", name)
	}
	return nil
}

// checkSysctls rejects a pod that sets a sysctl that is neither safe nor listed in Facts.UnsafeSysctls.
func checkSysctls(pod *v1.Pod, facts Facts) *Rejection {
	if pod.Spec.SecurityContext == nil {
		return nil
	}
	for i, s := range pod.Spec.SecurityContext.Sysctls {
		if err := checkSysctl(pod, s.Name, facts); err != nil {
			return &Rejection{
				Reason:  reasonSysctl,
				Field:   fmt.Sprintf("spec.securityContext.sysctls[%d]", i),
				Message: fmt.Sprintf("forbidden sysctl: %v", err),
			}
		}
	}
	return nil
}

func checkSysctl(pod *v1.Pod, name string, facts Facts) error {
	name = sysctlhelper.NormalizeName(name)
	if !safeSysctl(name, facts) && !allowedSysctl(name, facts.UnsafeSysctls) {
		return fmt.Errorf("%q not allowlisted", name)
	}
	// A pod must not set sysctls in a namespace that it shares with the host.
	switch ns, _, _ := sysctlhelper.GetNamespace(name); {
	case ns == sysctlhelper.IPCNamespace && pod.Spec.HostIPC, ns == sysctlhelper.NetNamespace && pod.Spec.HostNetwork,
		ns == sysctlhelper.UserNamespace && ptr.Deref(pod.Spec.HostUsers, true):
		return fmt.Errorf("%q not allowed with host %s enabled", name, ns)
	}
	return nil
}

func safeSysctl(name string, facts Facts) bool {
	kernel, safe := cri.SafeSysctl(name)
	return safe && (kernel == "" || kernelAtLeast(facts, kernel))
}

// kernelAtLeast compares the host's kernel version. It assumes a recent kernel until machine info is available, because a rejection
// is permanent.
func kernelAtLeast(facts Facts, minimum string) bool {
	if facts.Host == nil {
		return true
	}
	kernel, err := version.ParseGeneric(facts.Host.KernelVersion)
	return err == nil && kernel.AtLeast(version.MustParseGeneric(minimum))
}

func allowedSysctl(name string, patterns []string) bool {
	for _, pattern := range patterns {
		pattern = sysctlhelper.NormalizeName(pattern)
		if prefix, isPrefix := strings.CutSuffix(pattern, "*"); isPrefix && strings.HasPrefix(name, prefix) || pattern == name {
			return true
		}
	}
	return false
}
