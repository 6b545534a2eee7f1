// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nvidia

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/repo"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	// PluginImage is the image that NVIDIA's chart names.
	PluginImage = "nvcr.io/nvidia/k8s-device-plugin:v0.20.2"
	// WorkloadImage has glibc, and no file of NVIDIA.
	WorkloadImage = "docker.io/library/ubuntu:24.04"
	// GPUs is the number of GPUs of a host.
	GPUs = 2
)

// buildDriver compiles the stand-in from the sources in $0 into the directory $1.
const buildDriver = `cd "$1"
gcc -shared -fPIC -Wall -Werror -Wl,-soname,libnvidia-ml.so.1 -o libnvidia-ml.so.580.0.1 "$0/nvml.c"
gcc -shared -fPIC -Wl,-soname,libcuda.so.1 -o libcuda.so.580.0.1 -x c /dev/null
gcc -Wall -Werror -o nvidia-smi "$0/smi.c" libnvidia-ml.so.580.0.1`

// overlayUsr gives a host its own changes of /usr, in the directory $0.
const overlayUsr = `mkdir -p "$0/usr" "$0/.work/usr"
mount -t overlay -o "lowerdir=/usr,upperdir=$0/usr,workdir=$0/.work/usr" overlay /usr`

// installDriver installs the stand-in from the directory $0, with $1 GPUs. Its devices have the numbers of /dev/null.
const installDriver = `cp "$0"/lib*.so.580.0.1 "/usr/lib/$(uname -m)-linux-gnu"
cp "$0/nvidia-smi" /usr/bin
ldconfig
mkdir /run/dev
mount -t tmpfs -o mode=755 tmpfs /run/dev
find /dev -mindepth 1 -maxdepth 1 ! -type d -exec cp -a -t /run/dev {} +
for dir in pts shm net; do
	[ -d /dev/$dir ] || continue
	mkdir /run/dev/$dir
	mount --bind /dev/$dir /run/dev/$dir
done
for name in ctl $(seq 0 $(($1 - 1))); do mknod -m 666 /run/dev/nvidia$name c 1 3; done
mount --rbind /run/dev /dev
mount -t tmpfs tmpfs /sys/module
mkdir /sys/module/nvidia`

// Software is what a machine's owner installs, and the images.
type Software struct {
	cluster *testbed.Cluster
	dir     string
}

// Build compiles the stand-in and assembles the images.
func Build(ctx context.Context, cluster *testbed.Cluster) (*Software, error) {
	s := &Software{cluster: cluster, dir: filepath.Join(cluster.StateDir(), "nvidia")}
	plugin := filepath.Join(cluster.Bin(), "nvidia-device-plugin")
	if _, err := os.Stat(plugin); err != nil {
		return nil, fmt.Errorf("%w: run go run -C tools ./cmd/parts build nvidia", err)
	}
	if err := os.MkdirAll(s.dir, 0o755); err != nil {
		return nil, err
	}
	if out, err := cluster.Command(ctx, "sh", "-ec", buildDriver, repo.Path("test", "nvidia", "testdata"), s.dir).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("compiling the driver's stand-in: %w\n%s", err, out)
	}
	cache, err := testbed.CacheDir()
	if err != nil {
		return nil, err
	}
	pluginImage, err := images.WithGlibc(ctx, cache, PluginImage, images.File{Path: "/usr/bin/nvidia-device-plugin", Source: plugin})
	if err != nil {
		return nil, err
	}
	workloadImage, err := images.WithGlibc(ctx, cache, WorkloadImage)
	if err != nil {
		return nil, err
	}
	return s, images.WriteFile(s.archive(), pluginImage, workloadImage)
}

func (s *Software) archive() string { return filepath.Join(s.dir, "images.tar") }

// InstallDriver gives a host the driver, its GPUs and the images.
func (s *Software) InstallDriver(ctx context.Context, host *testbed.Host) error {
	if _, err := host.Exec(ctx, "sh", "-ec", overlayUsr, host.Changes()); err != nil {
		return err
	}
	if _, err := host.Exec(ctx, "sh", "-ec", installDriver, s.dir, fmt.Sprint(GPUs)); err != nil {
		return err
	}
	return host.ImportImages(ctx, s.archive())
}

// InstallToolkit gives the Container Toolkit to a host that has the driver.
func (s *Software) InstallToolkit(ctx context.Context, host *testbed.Host) error {
	bin := s.cluster.Bin()
	_, err := host.Exec(ctx, "cp", filepath.Join(bin, "nvidia-ctk"), filepath.Join(bin, "nvidia-container-runtime"), "/usr/bin")
	return err
}

// Chart returns the directory of NVIDIA's chart, which is in the plugin's Go module.
func (s *Software) Chart(ctx context.Context) (string, error) {
	dir, err := s.cluster.PartSources(ctx, "nvidia-device-plugin", "github.com/NVIDIA/k8s-device-plugin")
	return filepath.Join(dir, "deployments", "helm", "nvidia-device-plugin"), err
}
