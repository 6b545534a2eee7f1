// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podcgroup

import (
	"path"
	"strings"

	"github.com/opencontainers/cgroups"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// DriverSystemd is the name of the systemd cgroup driver. Any other driver name selects cgroupfs.
const DriverSystemd = "systemd"

// root is Tombolo's top-level cgroup. It is separate from /kubepods, where a kubelet on the same machine would remove the cgroups
// of pods it does not know.
const root = "tombolo"

// kubepods is the parent of all pod and QoS cgroups, named as in the kubelet.
const kubepods = "kubepods"

// group is a cgroup path, with one element per level.
type group []string

// qosGroup returns the cgroup of a QoS class. Guaranteed pods are placed directly under kubepods.
func qosGroup(class v1.PodQOSClass) group {
	g := group{root, kubepods}
	if class == v1.PodQOSGuaranteed {
		return g
	}
	return append(g, strings.ToLower(string(class)))
}

func podGroup(class v1.PodQOSClass, uid types.UID) group {
	return append(qosGroup(class), "pod"+string(uid))
}

// name returns the cgroup parent in the runtime's format: a path, or for systemd a slice name with the levels joined by dashes.
func (g group) name(driver string) string {
	if driver != DriverSystemd {
		return "/" + path.Join(g...)
	}
	return g.slice()
}

func (g group) slice() string {
	levels := make([]string, len(g))
	for i, level := range g {
		levels[i] = strings.ReplaceAll(level, "-", "_")
	}
	return strings.Join(levels, "-") + ".slice"
}

// config returns the cgroups library's configuration for g.
func (g group) config(driver string, resources *cgroups.Resources) *cgroups.Cgroup {
	if driver != DriverSystemd {
		return &cgroups.Cgroup{Path: g.name(driver), Resources: resources}
	}
	parent := "-.slice" // systemd's root slice
	if len(g) > 1 {
		parent = g[:len(g)-1].slice()
	}
	return &cgroups.Cgroup{Systemd: true, Name: g.slice(), Parent: parent, Resources: resources}
}
