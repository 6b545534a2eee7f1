// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/tombolo-dev/tombolo/test/demo/show"
	"github.com/tombolo-dev/tombolo/test/images"
)

const (
	// readmeValues is the values file of the README's installation.
	readmeValues = "deploy/pool.yaml"
	// evictionValue omits the thresholds for the disk, as kind does for its kubelet.
	evictionValue = "nodeDefaults.extraArgs={--eviction-hard=memory.available<100Mi}"

	nodeName     = "edge-0"
	linkPort     = "30470"
	imageTag     = "demo"
	imageArchive = stateDir + "/image.tar"
	podImage     = "docker.io/library/busybox:1.37"

	bootHint = "common causes are low inotify limits, and a rootless engine without cgroup delegation: " +
		"see https://kind.sigs.k8s.io/docs/user/known-issues/ and https://kind.sigs.k8s.io/docs/user/rootless/"
)

type demo struct {
	engine engine
	shell  show.Shell
	// state is the absolute path of stateDir.
	state string
	// hasCluster is set once kind has created the cluster.
	hasCluster bool
}

func newDemo(ctx context.Context) (*demo, error) {
	e, err := findEngine(ctx)
	if err != nil {
		return nil, err
	}
	state, err := filepath.Abs(stateDir)
	if err != nil {
		return nil, err
	}
	// HOME stays, because the engine's client and the tools' version managers need it.
	env := []string{
		"PATH=" + state + ":" + os.Getenv("PATH"),
		// kind would replace the user's current context: https://github.com/kubernetes-sigs/kind/issues/1894
		"KUBECONFIG=" + filepath.Join(state, "kubeconfig"),
		"KUBECACHEDIR=" + filepath.Join(state, "cache"),
		"HELM_CACHE_HOME=" + filepath.Join(state, "cache"),
		"KUBERC=off", // the user's preferences can make kubectl delete interactive
		providerVariable + "=" + e.name,
		// kind's default network is shared by all clusters, so the demo could not remove it.
		"KIND_EXPERIMENTAL_DOCKER_NETWORK=" + clusterName,
		"KIND_EXPERIMENTAL_PODMAN_NETWORK=" + clusterName,
		// An emulated node does not boot: https://github.com/kubernetes-sigs/kind/issues/2993
		"DOCKER_DEFAULT_PLATFORM=",
	}
	return &demo{engine: e, shell: show.Shell{Command: exec.CommandContext, Env: env}, state: state}, nil
}

// remove deletes those of the demo's containers, volumes, network and image that exist.
func (d *demo) remove(ctx context.Context) error {
	for _, object := range []struct{ resource, name, command string }{
		{"container", machineName, d.engine.name + " rm --force " + machineName},
		{"volume", machineName, d.engine.name + " volume rm " + machineName},
		{"container", workerName, "kind delete cluster --name " + clusterName},
		{"network", clusterName, d.engine.name + " network rm " + clusterName},
		{"image", kernelCheckImage, d.engine.name + " image rm --force " + kernelCheckImage},
	} {
		exists, err := d.engine.has(ctx, object.resource, object.name)
		if err != nil {
			return err
		}
		if !exists {
			continue
		}
		if err := d.shell.Run(ctx, object.command); err != nil {
			return err
		}
	}
	return nil
}

// build writes the kubectl plugin and the image. The image is an archive, because kind can fail to load one from Docker's containerd
// image store: https://github.com/kubernetes-sigs/kind/issues/3795
func (d *demo) build(ctx context.Context, version string) error {
	show.Heading("Build the image and the kubectl plugin; the first build takes about 6 minutes on 2 CPUs, and later ones take seconds")
	begin := time.Now()
	build := "CGO_ENABLED=0 go build -ldflags '-s -w -X main.version=" + version + "' -o " + stateDir
	err := d.shell.Run(ctx, "GOOS=linux GOARCH="+d.engine.arch+" "+build+"/linux/ ./cmd/tombolo", build+"/ ./cmd/kubectl-tombolo")
	if err != nil {
		return err
	}
	image := images.Tombolo(filepath.Join(d.state, "linux", "tombolo"), imageTag)
	image.Arch = d.engine.arch
	if err := images.WriteFile(imageArchive, image); err != nil {
		return err
	}
	fmt.Printf("\nThe build took %.0f s.\n", time.Since(begin).Seconds())
	return nil
}

// start creates what a user has before installing Tombolo: a cluster, Tombolo's image, and a machine with containerd.
func (d *demo) start(ctx context.Context, config string) (show.Setup, error) {
	show.Heading("Start a kind cluster with one ordinary node, and a machine that runs only systemd and containerd")
	fmt.Println("\nThe cluster gets its own network and kubeconfig file. kind's warning about that network is expected.")
	if err := d.shell.Run(ctx, "kind create cluster --name "+clusterName+" --config '"+config+"' --wait 3m"); err != nil {
		return show.Setup{}, fmt.Errorf("%w; %s", err, bootHint)
	}
	d.hasCluster = true
	worker, err := d.engine.inspect(ctx, workerName)
	if err != nil {
		return show.Setup{}, err
	}
	m := machine{engine: d.engine, cluster: worker.NetworkSettings.Networks[clusterName].IPAddress}
	if err := m.start(ctx, d.shell, worker); err != nil {
		return show.Setup{}, fmt.Errorf("starting the machine: %w", err)
	}
	// A failed pull shows its cause here, and not as a timeout of a later step.
	err = d.shell.Run(ctx,
		"kind load image-archive "+imageArchive+" --name "+clusterName,
		d.engine.name+" exec "+workerName+" crictl pull "+podImage,
		d.engine.name+" exec "+machineName+" crictl pull "+podImage)
	if err != nil {
		return show.Setup{}, err
	}
	// The endpoint is a name, because the containers may swap their addresses when the engine restarts.
	endpoint := net.JoinHostPort(workerName, linkPort)
	install := "helm install tombolo charts/tombolo --namespace tombolo --create-namespace --wait \\\n" +
		"    --set image.repository=tombolo-dev/tombolo,image.tag=" + imageTag + " \\\n" +
		"    --values " + readmeValues + " \\\n" +
		"    --set '" + evictionValue + "' \\\n" +
		"    --set 'pools[0].service.type=NodePort,pools[0].service.nodePort=" + linkPort + ",pools[0].endpoint=" + endpoint + "' >/dev/null"
	return show.Setup{Shell: d.shell, Machine: m, Install: install, Endpoint: endpoint, Worker: workerName, Node: nodeName}, nil
}
