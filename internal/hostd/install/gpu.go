// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/tombolo-dev/tombolo/internal/host/gpu"
)

const (
	nvidiaDriver = "/sys/module/nvidia"
	// cdiRefresh writes the toolkit's CDI spec at boot. The releases that order it before containerd.service have cdiRefreshOrder. Waiting for
	// that of 1.19.0, which follows multi-user.target, would be an ordering cycle.
	cdiRefresh      = "nvidia-cdi-refresh.service"
	cdiRefreshOrder = "/lib/systemd/system/" + cdiRefresh + ".d/10-container-engines.conf"
)

// cdiConfig turns on what containerd 2 has by default. containerd 1.6 ignores it.
const cdiConfig = `
[plugins."io.containerd.grpc.v1.cri"]
  enable_cdi = true
`

const nvidiaConfig = `
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.nvidia]
  runtime_type = "io.containerd.runc.v2"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.nvidia.options]
  BinaryName = %q
  SystemdCgroup = true
`

// withDevices appends what a configuration of any release lacks for devices. nvidia is the path of nvidia-container-runtime, or "".
func withDevices(config, nvidia string) string {
	if !strings.Contains(config, cdiConfig) {
		config += cdiConfig
	}
	if nvidia != "" && !strings.Contains(config, ".runtimes.nvidia]") {
		config += fmt.Sprintf(nvidiaConfig, nvidia)
	}
	return config
}

// adaptUnit adds to containerd's unit what this machine's devices need.
func (i *Installer) adaptUnit(unit string) string {
	if i.System.Exists(cdiRefreshOrder) {
		unit = strings.Replace(unit, "\nAfter=", "\nAfter="+cdiRefresh+" ", 1)
	}
	if i.pinsMemory() {
		unit = strings.Replace(unit, "\nLimitCORE=", "\nLimitMEMLOCK=infinity\nLimitCORE=", 1)
	}
	return unit
}

// pinsMemory reports whether the machine has RDMA devices, or a GPU of NVIDIA or AMD for computation.
func (i *Installer) pinsMemory() bool {
	rdma, _ := filepath.Glob(i.path("/sys/class/infiniband/*")) // the pattern is valid
	return len(rdma) > 0 || i.System.Exists(nvidiaDriver) || i.System.Exists("/sys/class/kfd/kfd")
}

// reportGPU says what the machine has and lacks for NVIDIA's GPUs, if it has one.
func (i *Installer) reportGPU(ctx context.Context) {
	system := os.DirFS(i.System.Root)
	state := gpu.Detect(system, gpu.HasCard(system))
	if problem, remedy := state.Problem(); problem != "" {
		i.progress("Pods get no GPU, because %s: %s.", problem, remedy)
	}
	if state != gpu.Ready {
		return
	}
	i.progress("Found NVIDIA's driver and Container Toolkit. docs/gpus.md has the command that offers the GPUs to pods.")
	if why := i.Effects.Runtime(ctx, i.Machine).IgnoresCDI; why != "" {
		i.progress("Pods get a GPU only through a RuntimeClass, because %s.", why)
		if i.Machine.Socket != Socket {
			i.progress("For that, this machine's containerd needs the handler nvidia.")
		}
	}
}
