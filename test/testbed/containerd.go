// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testbed

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/test/images"
)

// defaultPullProgressTimeout is containerd's own default.
const defaultPullProgressTimeout = 5 * time.Minute

// containerdConfig keeps all of containerd's files in the host's directory and otherwise differs from the defaults only where this
// environment requires it.
const containerdConfig = `version = 4
root = "{{.Dir}}/containerd/root"
state = "{{.Dir}}/containerd/state"
imports = []

[plugins.'io.containerd.server.v1.grpc']
  address = "{{.Dir}}/containerd.sock"

[plugins.'io.containerd.server.v1.ttrpc']
  address = "{{.Dir}}/containerd.sock.ttrpc"

[plugins.'io.containerd.internal.v1.opt']
  path = "{{.Dir}}/containerd/opt"

[plugins.'io.containerd.cri.v1.runtime']
  # A machine may lack CAP_SYS_RESOURCE; without it runc cannot lower oom_score_adj and no sandbox starts.
  restrict_oom_score_adj = true
  netns_mounts_under_state_dir = true
  # No test reads these stats, and for a hundred pods they cost half a CPU.
  stats_collect_period = "1m"

  [plugins.'io.containerd.cri.v1.runtime'.cni]
    bin_dirs = ["{{.CNIBinDir}}"]
    conf_dir = "{{.CNIConfDir}}"

  [plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc]
    runtime_type = "io.containerd.runc.v2"
    [plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc.options]
      BinaryName = "{{.Bin}}/runc"
      SystemdCgroup = false

[plugins.'io.containerd.cri.v1.images']
  image_pull_progress_timeout = "{{.PullProgressTimeout}}"

[plugins.'io.containerd.cri.v1.images'.pinned_images]
  sandbox = "{{.Pause}}"

[plugins.'io.containerd.cri.v1.images'.registry]
  config_path = "{{.Dir}}/registries"
`

// containerd1Config is containerdConfig in the format of containerd 1.x.
const containerd1Config = `version = 2
root = "{{.Dir}}/containerd/root"
state = "{{.Dir}}/containerd/state"

[grpc]
  address = "{{.Dir}}/containerd.sock"

[plugins.'io.containerd.internal.v1.opt']
  path = "{{.Dir}}/containerd/opt"

[plugins.'io.containerd.grpc.v1.cri']
  restrict_oom_score_adj = true
  netns_mounts_under_state_dir = true
  sandbox_image = "{{.Pause}}"

  [plugins.'io.containerd.grpc.v1.cri'.cni]
    bin_dir = "{{.CNIBinDir}}"
    conf_dir = "{{.CNIConfDir}}"

  [plugins.'io.containerd.grpc.v1.cri'.containerd.runtimes.runc]
    runtime_type = "io.containerd.runc.v2"
    [plugins.'io.containerd.grpc.v1.cri'.containerd.runtimes.runc.options]
      BinaryName = "{{.Bin}}/runc"
      SystemdCgroup = false

  [plugins.'io.containerd.grpc.v1.cri'.registry]
    config_path = "{{.Dir}}/registries"
`

// hasContainerd1 reports whether the cluster's containerd binary is a 1.x release.
func (c *Cluster) hasContainerd1(ctx context.Context) (bool, error) {
	out, err := c.Command(ctx, "containerd", "--version").Output()
	if err != nil {
		return false, fmt.Errorf("reading containerd's version: %w", err)
	}
	return strings.Contains(string(out), " 1.") || strings.Contains(string(out), " v1."), nil
}

// registryConfig makes containerd pull registry.k8s.io images from the test's registry.
const registryConfig = `server = "https://registry.k8s.io"

[host."{{.Registry}}"]
  capabilities = ["pull", "resolve"]
`

// AllowPlainRegistry lets containerd pull from the registry at host:port without TLS.
func (h *Host) AllowPlainRegistry(address string) error {
	return h.writeHostsFile(address, fmt.Sprintf("server = %[1]q\n[host.%[1]q]\n", "http://"+address)) // containerd 1.6 needs a host
}

// writeRegistryConfig configures containerd to use the registry at the URL.
func (h *Host) writeRegistryConfig(url string) error {
	return h.writeHostsFile("registry.k8s.io", strings.ReplaceAll(registryConfig, "{{.Registry}}", url))
}

func (h *Host) writeHostsFile(registry, content string) error {
	file := filepath.Join(h.Dir(), "registries", registry, "hosts.toml")
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return fmt.Errorf("configuring the registry: %w", err)
	}
	if err := os.WriteFile(file, []byte(content), 0o644); err != nil {
		return fmt.Errorf("configuring the registry: %w", err)
	}
	return nil
}

// cniNetwork is the network of a host's pods: a bridge behind the host's address, as most single hosts have it.
func (h *Host) cniNetwork() ([]byte, error) {
	type object = map[string]any
	ranges, routes := [][]object{{{"subnet": h.PodCIDR().String()}}}, []object{{"dst": "0.0.0.0/0"}}
	further := []object{{"type": "portmap", "capabilities": object{"portMappings": true}}}
	if h.opts.DualStack {
		ranges, routes = append(ranges, []object{{"subnet": h.PodCIDR6().String()}}), append(routes, object{"dst": "::/0"})
		further = append(further, object{"type": "bandwidth", "capabilities": object{"bandwidth": true}})
		if cluster := h.cluster.opts; cluster.IPv6 && !cluster.DualStack {
			ranges, routes = ranges[1:], routes[1:]
		}
	}
	return json.MarshalIndent(object{
		"cniVersion": "1.0.0",
		"name":       "testbed",
		"plugins": append([]object{{
			"type": "bridge", "bridge": "cni0", "isGateway": true, "ipMasq": true, "hairpinMode": true,
			"ipam": object{
				"type": "host-local", "dataDir": filepath.Join(h.Dir(), "cni", "state"), "ranges": ranges, "routes": routes,
			},
		}}, further...),
	}, "", "  ")
}

// writeCNIConfig creates containerd's CNI directories, which stay empty on a bare host.
func (h *Host) writeCNIConfig() error {
	if err := os.MkdirAll(h.CNIConfDir(), 0o755); err != nil {
		return err
	}
	if h.opts.Bare {
		return os.MkdirAll(h.CNIBinDir(), 0o755)
	}
	if h.opts.WithoutCNIConfig {
		return nil
	}
	network, err := h.cniNetwork()
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(h.CNIConfDir(), "10-testbed.conflist"), network, 0o644)
}

func (h *Host) writeContainerdConfig(ctx context.Context) (string, error) {
	template := containerdConfig
	if old, err := h.cluster.hasContainerd1(ctx); err != nil {
		return "", err
	} else if old {
		template = containerd1Config
	}
	// Root in a pod's user namespace maps to another UID and reaches its files through this directory, which containerd would create
	// inaccessible.
	if err := os.MkdirAll(filepath.Join(h.Dir(), "containerd"), 0o711); err != nil {
		return "", fmt.Errorf("configuring containerd: %w", err)
	}
	if err := h.writeCNIConfig(); err != nil {
		return "", fmt.Errorf("configuring the pod network: %w", err)
	}
	config := strings.NewReplacer("{{.Dir}}", h.Dir(), "{{.Bin}}", h.cluster.Bin(), "{{.Pause}}", cmp.Or(h.opts.Pause, images.Pause),
		"{{.CNIBinDir}}", h.CNIBinDir(), "{{.CNIConfDir}}", h.CNIConfDir(),
		"{{.PullProgressTimeout}}", cmp.Or(h.pullProgressTimeout, defaultPullProgressTimeout).String()).Replace(template)
	file := filepath.Join(h.Dir(), "containerd.toml")
	if err := os.WriteFile(file, []byte(config), 0o644); err != nil {
		return "", fmt.Errorf("configuring containerd: %w", err)
	}
	return file, nil
}

// SetPause changes containerd's sandbox image from its next start on, as an upgrade of containerd does.
func (h *Host) SetPause(image string) { h.opts.Pause = image }

// SetPullProgressTimeout changes image_pull_progress_timeout from the next start of containerd 2.x on.
func (h *Host) SetPullProgressTimeout(timeout time.Duration) { h.pullProgressTimeout = timeout }

func (h *Host) containerdName() string { return h.name + "-containerd" }

// StartContainerd starts containerd and returns when it serves CRI requests. It returns an error if containerd is already running.
func (h *Host) StartContainerd(ctx context.Context) error {
	if _, running := h.containerd(); running {
		return fmt.Errorf("starting containerd on %s: it runs already", h.name)
	}
	config, err := h.writeContainerdConfig(ctx)
	if err != nil {
		return err
	}
	p, err := h.Run("containerd", h.Command(context.WithoutCancel(ctx), "containerd", "--config", config))
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	last := error(nil)
	err = poll(ctx, func() bool {
		last = h.withCRI(func(conn grpc.ClientConnInterface) error {
			_, err := runtimeapi.NewRuntimeServiceClient(conn).Version(ctx, &runtimeapi.VersionRequest{})
			return err
		})
		return last == nil || !p.record.alive()
	})
	if err != nil || last != nil {
		return p.failure(fmt.Sprintf("did not respond in %s (%v)", readyTimeout, last))
	}
	return nil
}

// containerd returns the running containerd.
func (h *Host) containerd() (recorded, bool) {
	p, err := h.cluster.store.runningProcess(h.containerdName())
	return p, err == nil
}

// StopContainerd sends SIGTERM to containerd and waits for it to exit. Containers keep running. It does nothing if containerd is not
// running.
func (h *Host) StopContainerd(ctx context.Context) error {
	p, running := h.containerd()
	if !running {
		return nil
	}
	if err := p.stop(ctx); err != nil {
		return err
	}
	return h.cluster.store.removeProcess(p)
}

// KillContainerd sends SIGKILL to containerd and waits for it to exit. Containers keep running.
func (h *Host) KillContainerd() error {
	p, running := h.containerd()
	if !running {
		return nil
	}
	if err := p.kill(); err != nil {
		return err
	}
	return h.cluster.store.removeProcess(p)
}

// Crictl runs crictl on the host.
func (h *Host) Crictl(ctx context.Context, args ...string) (string, error) {
	return h.Exec(ctx, "crictl", args...)
}

// ImportImages gives the host the images of an archive. They are pinned: no registry has them, and the machine's disk may be nearly full.
func (h *Host) ImportImages(ctx context.Context, archive string) error {
	args := []string{"--namespace", "k8s.io", "images", "import"}
	if old, err := h.cluster.hasContainerd1(ctx); err != nil {
		return err
	} else if !old { // ctr 1.x cannot set labels on import
		args = append(args, "--label", "io.cri-containerd.pinned=pinned")
	}
	out, err := h.Exec(ctx, "ctr", append(args, archive)...)
	if err != nil {
		return fmt.Errorf("importing images: %w\n%s", err, out)
	}
	return nil
}

// ImportPluginImages imports images of [images.PluginArchive], and waits until CRI lists them.
func (h *Host) ImportPluginImages(ctx context.Context, names ...string) error {
	if len(names) == 0 {
		return nil
	}
	cache, err := CacheDir()
	if err != nil {
		return err
	}
	archive, err := images.PluginArchive(ctx, h.cluster.Bin(), cache, names...)
	if err != nil {
		return err
	}
	if err := h.ImportImages(ctx, archive); err != nil {
		return err
	}
	return h.awaitImages(ctx, names...)
}

// HasImage reports whether CRI has an image. It starts no process on the host, so it may overlap PowerOff.
func (h *Host) HasImage(ctx context.Context, name string) (present bool, err error) {
	err = h.withCRI(func(conn grpc.ClientConnInterface) error {
		request := &runtimeapi.ImageStatusRequest{Image: &runtimeapi.ImageSpec{Image: name}}
		status, err := runtimeapi.NewImageServiceClient(conn).ImageStatus(ctx, request)
		present = status.GetImage() != nil
		return err
	})
	return present, err
}

func (h *Host) awaitImages(ctx context.Context, names ...string) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	for _, name := range names {
		err := poll(ctx, func() bool {
			present, _ := h.HasImage(ctx, name)
			return present
		})
		if err != nil {
			return fmt.Errorf("importing images: CRI does not list %s: %w", name, err)
		}
	}
	return nil
}

// ImageArchive returns the path of the archive with the images of the hosts, assembling it the first time.
func (c *Cluster) ImageArchive(ctx context.Context) (string, error) {
	c.archiveMu.Lock()
	defer c.archiveMu.Unlock()
	if c.archive != "" {
		return c.archive, nil
	}
	begin := time.Now()
	cache, err := CacheDir()
	if err != nil {
		return "", err
	}
	if c.archive, err = images.Archive(ctx, c.opts.Images, c.Bin(), cache); err != nil {
		return "", err
	}
	c.progress("images", begin)
	return c.archive, nil
}

// AssembleImages fills the cache with the archive of a set, and with one archive for each list of plugin images. A testbed would
// otherwise assemble them on first use.
func AssembleImages(ctx context.Context, set images.Set, plugins ...[]string) error {
	bin, err := findBin(ctx, "", set)
	if err != nil {
		return err
	}
	cache, err := CacheDir()
	if err != nil {
		return err
	}
	if _, err := images.Archive(ctx, set, bin, cache); err != nil {
		return err
	}
	for _, names := range plugins {
		if _, err := images.PluginArchive(ctx, bin, cache, names...); err != nil {
			return err
		}
	}
	return nil
}

// withCRI calls use with a connection to the host's containerd.
func (h *Host) withCRI(use func(grpc.ClientConnInterface) error) error {
	conn, err := grpc.NewClient("unix://"+h.ContainerdSocket(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return fmt.Errorf("connecting to containerd of %s: %w", h.name, err)
	}
	defer conn.Close()
	return use(conn)
}
