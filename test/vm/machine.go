// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package vm

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// The timeouts allow for an emulated CPU that shares two physical CPUs with other work.
const (
	bootTimeout  = 10 * time.Minute
	pollInterval = 500 * time.Millisecond
)

// Options configure a machine.
type Options struct {
	// Name is the machine's name and hostname. It must be a valid name for a testbed host.
	Name string
	// Files are files that it only reads: they appear below /opt/vm.
	Files []File
	// Packages are additional Debian packages. Each list has its own cached disk.
	Packages []string
	// Suite is a Debian release such as trixie, and Arch is amd64 or arm64. Both default to those of the machine that runs the tests.
	// Another architecture needs NoContainerd.
	Suite, Arch string
	// NoCNI omits the CNI plugins and their configuration, so that a node installs the built-in pod network.
	NoCNI bool
	// NoContainerd omits containerd, runc, the CNI plugins and the images, as on a newly installed machine. See [Machine.AptRepository].
	NoContainerd bool
	// Reboots lets the machine reboot. Otherwise a reboot, which also follows a kernel panic, powers it off.
	Reboots bool
	// PersistentDisk gives the machine a disk that keeps its writes after [Machine.CutPower].
	PersistentDisk bool
	// CPUs defaults to 2. A single CPU is cheaper to emulate.
	CPUs int
	// Log receives progress messages with durations.
	Log io.Writer
}

// A Machine is a running virtual machine.
type Machine struct {
	name     string
	image    image
	cluster  *testbed.Cluster
	hardware hardware
	port     *testbed.Port
	process  *testbed.Process
	login    login

	mu     sync.Mutex
	client *ssh.Client
}

// Start boots a machine and returns when root can log in and its containerd, if any, is ready and has the test images. The machine stops
// with the cluster.
func Start(ctx context.Context, cluster *testbed.Cluster, o Options) (*Machine, error) {
	if _, err := exec.LookPath(boardOf(o.Arch).emulator); err != nil {
		return nil, fmt.Errorf("booting a virtual machine: %w: run go run -C tools ./cmd/parts build vm", err)
	}
	cache, err := testbed.CacheDir()
	if err != nil {
		return nil, err
	}
	img, err := provideImage(ctx, cache, o.Log, system{suite: o.Suite, arch: o.Arch, extra: o.Packages})
	if err != nil {
		return nil, err
	}
	begin := time.Now()
	port, err := cluster.AddPort(ctx, o.Name)
	if err != nil {
		return nil, err
	}
	m := &Machine{name: o.Name, image: img, cluster: cluster, port: port}
	err = m.boot(ctx, cluster, o)
	if err == nil {
		fmt.Fprintf(o.Log, "virtual machine: %s is up at %s (%.0f s)\n", o.Name, m.Address(), time.Since(begin).Seconds())
		if o.NoContainerd {
			return m, nil
		}
		err = m.importImages(ctx)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("booting machine %s: %w", o.Name, err), m.Stop(context.WithoutCancel(ctx)))
	}
	fmt.Fprintf(o.Log, "virtual machine: containerd has the images (%.0f s)\n", time.Since(begin).Seconds())
	return m, nil
}

func (m *Machine) boot(ctx context.Context, cluster *testbed.Cluster, o Options) error {
	dir := filepath.Join(cluster.StateDir(), "machines", m.name)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	var keys []File
	var err error
	if m.login, keys, err = newLogin(m.Address()); err != nil {
		return err
	}
	files, readOnly, err := m.runtimeFiles(ctx, cluster, o)
	if err != nil {
		return err
	}
	// Without a machine ID, systemd treats this as the first boot and enables every service.
	files = append(files, File{Path: "/etc/machine-id", Data: machineID(m.port.PodCIDR()) + "\n"})
	payload, err := makePayload(ctx, dir, append(keys, files...), append(readOnly, o.Files...))
	if err != nil {
		return err
	}
	m.hardware = hardware{
		name: m.name, image: m.image, payload: payload, tap: m.port.Interface(), address: m.port.Address(), gateway: cluster.Address(),
		reboots: o.Reboots, cpus: o.CPUs,
	}
	if o.PersistentDisk {
		m.hardware.disk = filepath.Join(dir, "disk.ext4")
		if err := m.Reimage(ctx); err != nil {
			return err
		}
	}
	return m.PowerOn(ctx)
}

// runtimeFiles returns the files of the container runtime that the options select.
func (m *Machine) runtimeFiles(ctx context.Context, cluster *testbed.Cluster, o Options) (files, readOnly []File, err error) {
	if o.NoContainerd {
		return nil, nil, nil
	}
	archive, err := cluster.ImageArchive(ctx)
	if err != nil {
		return nil, nil, err
	}
	files, readOnly, err = containerdFiles(cluster.Bin(), archive, m.port.PodCIDR())
	if o.NoCNI {
		files = slices.DeleteFunc(files, func(f File) bool { return strings.Contains(f.Path, "/cni/") })
	}
	return files, readOnly, err
}

// importImages gives containerd the test images.
func (m *Machine) importImages(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, bootTimeout)
	defer cancel()
	if _, err := m.Run(ctx, "systemctl start containerd && ctr --namespace k8s.io images import "+imagesFile); err != nil {
		journal, _ := m.Run(ctx, "journalctl --unit containerd --lines 25 --no-pager")
		return fmt.Errorf("importing images: %w\n%s", err, journal)
	}
	return nil
}

// awaitLogin waits until root can log in, or the emulator exits.
func (m *Machine) awaitLogin(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, bootTimeout)
	defer cancel()
	for {
		_, err := m.Run(ctx, "true")
		if err == nil {
			return nil
		}
		select {
		case <-m.process.Done():
			return m.failure(fmt.Errorf("the machine exited: %w", m.process.Err()))
		case <-ctx.Done():
			return m.failure(fmt.Errorf("login still fails after %s: %w", bootTimeout, err))
		case <-time.After(pollInterval):
		}
	}
}

// failure adds the tail of the console log to an error.
func (m *Machine) failure(err error) error {
	return fmt.Errorf("%w, console: %s, last lines:\n%s", err, m.process.LogFile(), m.process.LogTail(25))
}

// Name is the name of the machine.
func (m *Machine) Name() string { return m.name }

// Address is its address on the network of the hosts.
func (m *Machine) Address() netip.Addr { return m.port.Address().Addr() }

// PodCIDR is the network of its pods, unless it has no CNI plugins.
func (m *Machine) PodCIDR() netip.Prefix { return m.port.PodCIDR() }

// AptRepository is a local directory with a flat, unsigned apt repository of Debian's containerd and its dependencies.
func (m *Machine) AptRepository() string { return m.image.repository() }

// ConsoleFile is the file with the machine's console output.
func (m *Machine) ConsoleFile() string { return m.process.LogFile() }

// Stop switches the machine off, as if its power failed, and removes it.
func (m *Machine) Stop(ctx context.Context) error {
	m.drop()
	var stopped error
	if m.process != nil {
		stopped = m.process.Stop(ctx)
	}
	return errors.Join(stopped, m.port.Remove(ctx))
}
