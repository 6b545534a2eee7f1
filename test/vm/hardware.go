// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package vm

import (
	"cmp"
	"fmt"
	"net/netip"
	"strconv"
	"strings"
)

// The VM's size. More vCPUs would only compete for the physical CPUs.
const (
	vCPUs     = 2
	memoryMiB = 2048
)

// board has the settings that depend on the architecture.
type board struct{ emulator, machine, cpu, console string }

func boardOf(arch string) board {
	if arch == "arm64" {
		// A Raspberry Pi 4 has this CPU.
		return board{emulator: "qemu-system-aarch64", machine: "virt", cpu: "cortex-a72", console: "ttyAMA0"}
	}
	// With the model "max", Linux rejects the TSC, and each reading of the clock becomes a slow access to an emulated device.
	return board{emulator: "qemu-system-x86_64", machine: "q35", cpu: "Westmere", console: "ttyS0"}
}

// hardware describes a machine's virtual hardware.
type hardware struct {
	name    string
	image   image
	payload string // the disk with the files of this run
	disk    string // the machine's own copy of the image's disk, if it has one
	tap     string
	address netip.Prefix
	gateway netip.Addr
	reboots bool
	cpus    int
	// extraArguments are appended to the kernel's command line.
	extraArguments []string
	// serialNumber is the product's in the DMI tables, and clock the date at which the RTC starts. Both are optional.
	serialNumber, clock string
}

// command is the command line of the emulator. The console is its standard output.
func (h hardware) command() []string {
	disk := "snapshot=on,file=" + h.image.disk()
	if h.disk != "" {
		// The page cache of the machine that runs the tests outlives the emulator, so a flush need not reach the physical disk.
		disk = "cache=unsafe,file=" + h.disk
	}
	return append([]string{
		// Other processes get priority over the emulator.
		"nice", "-n", "10", boardOf(h.image.arch).emulator, "-name", h.name, "-nodefaults", "-display", "none", "-serial", "stdio",
		"-drive", "if=virtio,format=raw," + disk,
	}, h.arguments()...)
}

// arguments describe everything but the console and the first disk. Unless reboots is set, a reboot or a kernel panic terminates the
// emulator.
func (h hardware) arguments() []string {
	onReboot := "shutdown"
	if h.reboots {
		onReboot = "reset"
	}
	threads := "multi"
	if h.cpus == 1 {
		threads = "single"
	}
	board := boardOf(h.image.arch)
	arguments := []string{
		"-machine", board.machine, "-accel", "tcg,thread=" + threads,
		"-cpu", board.cpu, "-smp", strconv.Itoa(cmp.Or(h.cpus, vCPUs)), "-m", strconv.Itoa(memoryMiB),
		"-no-user-config", "-action", "reboot=" + onReboot, "-monitor", "none",
		"-kernel", h.image.kernel(), "-initrd", h.image.initrd(), "-append", h.kernelArguments(),
		"-drive", "if=virtio,format=raw,readonly=on,file=" + h.payload,
		"-netdev", "tap,id=net,script=no,downscript=no,ifname=" + h.tap,
		"-device", "virtio-net-pci,netdev=net,romfile=,mac=" + h.mac(),
		"-device", "virtio-rng-pci",
	}
	if h.serialNumber != "" {
		arguments = append(arguments, "-smbios", "type=1,serial="+h.serialNumber)
	}
	if h.clock != "" {
		arguments = append(arguments, "-rtc", "base="+h.clock)
	}
	return arguments
}

// kernelArguments are read by the kernel, by systemd, and, if they begin with vm., by the init script.
func (h hardware) kernelArguments() string {
	return strings.Join(append([]string{
		// With random addresses, the emulator would translate the code of each process again.
		"console=" + boardOf(h.image.arch).console, "panic=-1", "mitigations=off", "nokaslr", "norandmaps",
		// High-resolution timers would let the Go runtime cause hundreds of interrupts per second.
		"highres=off",
		"systemd.unified_cgroup_hierarchy=1", "systemd.hostname=" + h.name, "systemd.show_status=1",
		"vm.address=" + h.address.String(), "vm.gateway=" + h.gateway.String(),
	}, h.extraArguments...), " ")
}

// mac is an address that no other machine on the network has.
func (h hardware) mac() string {
	a := h.address.Addr().As4()
	return fmt.Sprintf("52:54:00:%02x:%02x:%02x", a[1], a[2], a[3])
}
