// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package vm

import (
	"fmt"
	"net/netip"
	"strconv"
	"strings"
)

// The VM's size. More vCPUs would only compete for the physical CPUs.
const (
	vCPUs        = 2
	memoryMiB    = 2048
	emulator     = "qemu-system-x86_64"
	kernelOutput = "ttyS0"
)

// hardware describes a machine's virtual hardware.
type hardware struct {
	name    string
	image   image
	payload string // the disk with the files of this run
	tap     string
	address netip.Prefix
	gateway netip.Addr
	reboots bool
}

// command is the command line of the emulator. The console is its standard output.
func (h hardware) command() []string {
	return append([]string{
		// Other processes get priority over the emulator.
		"nice", "-n", "10", emulator, "-name", h.name, "-nodefaults", "-display", "none", "-serial", "stdio",
		"-drive", "if=virtio,format=raw,snapshot=on,file=" + h.image.disk(),
	}, h.arguments()...)
}

// arguments describe everything but the console and the first disk. Unless reboots is set, a reboot or a kernel panic terminates the
// emulator.
func (h hardware) arguments() []string {
	onReboot := "shutdown"
	if h.reboots {
		onReboot = "reset"
	}
	return []string{
		"-machine", "q35", "-accel", "tcg,thread=multi",
		// Five-level paging makes each lookup a fifth slower on an emulated CPU.
		"-cpu", "max,la57=off", "-smp", strconv.Itoa(vCPUs), "-m", strconv.Itoa(memoryMiB),
		"-no-user-config", "-action", "reboot=" + onReboot, "-monitor", "none",
		"-kernel", h.image.kernel(), "-initrd", h.image.initrd(), "-append", h.kernelArguments(),
		"-drive", "if=virtio,format=raw,readonly=on,file=" + h.payload,
		"-netdev", "tap,id=net,script=no,downscript=no,ifname=" + h.tap,
		"-device", "virtio-net-pci,netdev=net,romfile=,mac=" + h.mac(),
		"-device", "virtio-rng-pci",
	}
}

// kernelArguments are read by the kernel, by systemd, and, if they begin with vm., by the init script.
func (h hardware) kernelArguments() string {
	return strings.Join([]string{
		"console=" + kernelOutput, "panic=-1", "mitigations=off", "nokaslr",
		"systemd.unified_cgroup_hierarchy=1", "systemd.hostname=" + h.name, "systemd.show_status=1",
		"vm.address=" + h.address.String(), "vm.gateway=" + h.gateway.String(),
	}, " ")
}

// mac is an address that no other machine on the network has.
func (h hardware) mac() string {
	a := h.address.Addr().As4()
	return fmt.Sprintf("52:54:00:%02x:%02x:%02x", a[1], a[2], a[3])
}
