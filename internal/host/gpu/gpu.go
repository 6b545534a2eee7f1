// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package gpu describes what a machine has and lacks for NVIDIA's GPUs. The kubectl plugin imports it, so it must build for macOS and
// Windows.
package gpu

import (
	"io/fs"
	"path"
	"slices"
	"strings"
)

// State is a machine's readiness for NVIDIA's device plugin. The values are part of the protocol and of the JSON output.
type State string

// The states, in the order of a machine's preparation.
const (
	None      State = ""
	NoDriver  State = "NoDriver"
	NoToolkit State = "NoToolkit"
	// NoCDI means that pods can get a GPU only through a RuntimeClass.
	NoCDI State = "NoCDI"
	Ready State = "Ready"
)

// Label is on the Node of a machine with the driver and the toolkit.
const Label = "tombolo.dev/gpu"

// LabelValue returns the value of Label, or "" if the Node has none.
func (s State) LabelValue() string {
	return map[State]string{Ready: "nvidia", NoCDI: "nvidia-without-cdi"}[s]
}

// Problem returns what the machine lacks, and the remedy. Both are empty if it has no GPU or lacks nothing.
func (s State) Problem() (problem, remedy string) {
	switch s {
	case NoDriver:
		return "NVIDIA's driver is not loaded", "install the driver, and check that nvidia-smi works on the machine"
	case NoToolkit:
		return "the machine has NVIDIA's driver, but not its Container Toolkit", "install the toolkit, and repeat Tombolo's installation"
	case NoCDI:
		return "containerd ignores CDI devices", "use containerd 1.7.2 or later with enable_cdi, or a RuntimeClass (docs/gpus.md)"
	default:
		return "", ""
	}
}

// Parse returns the State that a host has reported, or None if it is unknown.
func Parse(text string) State {
	if state := State(text); slices.Contains([]State{NoDriver, NoToolkit, NoCDI, Ready}, state) {
		return state
	}
	return None
}

// Runtime is the toolkit's wrapper of runc.
const Runtime = "nvidia-container-runtime"

// HasCard reports whether a machine has a PCI display controller of NVIDIA. It reads a file of each PCI device.
func HasCard(system fs.FS) bool {
	const vendor, displayClass = "0x10de", "0x03"
	begins := func(file, prefix string) bool {
		text, _ := fs.ReadFile(system, file)
		return strings.HasPrefix(string(text), prefix)
	}
	devices, _ := fs.Glob(system, "sys/bus/pci/devices/*") // the pattern is valid
	return slices.ContainsFunc(devices, func(dir string) bool {
		return begins(path.Join(dir, "vendor"), vendor) && begins(path.Join(dir, "class"), displayClass)
	})
}

// Detect returns the State that a machine's files show. It returns Ready in place of NoCDI, which only containerd can report.
func Detect(system fs.FS, hasCard bool) State {
	exists := func(file string) bool {
		_, err := fs.Stat(system, file)
		return err == nil
	}
	hasDriver := exists("sys/module/nvidia")
	switch {
	case !hasDriver && !hasCard:
		return None
	case !hasDriver:
		return NoDriver
	case !exists("usr/bin/"+Runtime) && !exists("usr/local/bin/"+Runtime):
		return NoToolkit
	}
	return Ready
}
