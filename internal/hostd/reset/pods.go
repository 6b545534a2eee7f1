// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package reset

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/containerd/errdefs"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host/local"
	"github.com/tombolo-dev/tombolo/internal/hostd/watchdog"
	"github.com/tombolo-dev/tombolo/internal/pluginapi"
)

// podObjects are the CRI objects to remove.
type podObjects struct {
	sandboxes, containers []string
	uids                  sets.Set[types.UID]
	running               sets.Set[string] // namespace/name
	// otherRoots are the root directories of other nodes that use the same runtime. Their pods are not included.
	otherRoots []string
	// unreachable is the reason why the runtime could not be listed.
	unreachable error
}

// findPods lists Tombolo's CRI objects. Unless Force is set, it fails if the runtime is unreachable or a pod is running. It always
// fails if a CSI volume may be published.
func (r *reset) findPods(ctx context.Context) (podObjects, error) {
	pods, err := r.listPods(ctx)
	switch {
	case ctx.Err() != nil:
		return pods, ctx.Err()
	case err != nil && !r.Force:
		return pods, refusal("cannot check for running pods: %v: start containerd or correct --containerd, or set --force to continue without it", err)
	case len(pods.running) > 0 && !r.Force:
		return pods, refusal("pods are running: %s\ndrain the node (kubectl drain) and then stop tombolo, or set --force to kill them; a drain leaves DaemonSet and static pods",
			strings.Join(sets.List(pods.running), ", "))
	}
	pods.unreachable = err
	return pods, r.requireUnpublished()
}

func (r *reset) listPods(ctx context.Context) (podObjects, error) {
	pods := podObjects{uids: sets.New[types.UID](), running: sets.New[string]()}
	sandboxes, err := r.Runtime.SelectSandboxes(ctx, nil)
	if err != nil {
		return pods, err
	}
	containers, err := r.Runtime.SelectContainers(ctx, nil)
	if err != nil {
		return pods, err
	}
	otherNodes, otherRoots := sets.New[cri.Identity](), sets.New[string]()
	for _, c := range containers {
		if labels := c.GetLabels(); cri.IsLabelled(labels) && !r.hasDir(labels) {
			root, err := r.rootOf(ctx, c)
			if err != nil {
				return pods, err
			}
			if root != "" {
				otherNodes.Insert(identity(labels))
				otherRoots.Insert(root)
			}
		}
	}
	pods.otherRoots = sets.List(otherRoots)
	add := func(ids *[]string, id string, labels map[string]string, running bool) {
		if !cri.IsLabelled(labels) || (r.onlyRoot || otherNodes.Has(identity(labels))) && !r.hasDir(labels) {
			return
		}
		*ids = append(*ids, id)
		pods.uids.Insert(types.UID(labels[cri.LabelPodUID]))
		if running {
			pods.running.Insert(labels[cri.LabelPodNamespace] + "/" + labels[cri.LabelPodName])
		}
	}
	for _, s := range sandboxes {
		if s.GetLabels()[watchdog.LabelTestSandbox] == r.RootDir {
			pods.sandboxes = append(pods.sandboxes, s.GetId())
		}
		add(&pods.sandboxes, s.GetId(), s.GetLabels(), s.GetState() == runtimeapi.PodSandboxState_SANDBOX_READY)
	}
	for _, c := range containers {
		add(&pods.containers, c.GetId(), c.GetLabels(), c.GetState() == runtimeapi.ContainerState_CONTAINER_RUNNING)
	}
	return pods, nil
}

func identity(labels map[string]string) cri.Identity {
	return cri.Identity{Cluster: labels[cri.LabelCluster], Node: labels[cri.LabelNode]}
}

// hasDir reports whether the pod with these labels has a directory in RootDir.
func (r *reset) hasDir(labels map[string]string) bool {
	return exists(filepath.Join(r.RootDir, local.PodsDir, labels[cri.LabelPodUID]))
}

// rootOf returns the root directory from which a container mounts its pod's files, or "" if those files no longer exist.
func (r *reset) rootOf(ctx context.Context, c *runtimeapi.Container) (string, error) {
	status, err := r.Runtime.ContainerStatus(ctx, c.GetId())
	if err != nil && !errdefs.IsNotFound(err) {
		return "", err
	}
	podDir := "/" + local.PodsDir + "/" + c.GetLabels()[cri.LabelPodUID] + "/"
	for _, mount := range status.GetMounts() {
		if root, _, ok := strings.Cut(mount.GetHostPath(), podDir); ok && exists(root+podDir) {
			return root, nil
		}
	}
	return "", nil
}

// removePods removes the CRI objects, and then the mounts, files, logs and cgroup of every pod.
func (r *reset) removePods(ctx context.Context, machine *local.Host, pods podObjects) error {
	if pods.unreachable != nil {
		r.left("any sandboxes and containers in containerd, which is unreachable")
	}
	var errs []error
	for _, id := range pods.sandboxes {
		err := r.Runtime.StopSandbox(ctx, id)
		if err == nil {
			err = r.Runtime.RemoveSandbox(ctx, id)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("removing sandbox %q: %w", id, err))
		}
	}
	for _, id := range pods.containers { // a container can outlive its sandbox
		if err := r.Runtime.RemoveContainer(ctx, id); err != nil {
			errs = append(errs, fmt.Errorf("removing container %q: %w", id, err))
		}
	}
	withDir, err := machine.ListPods(ctx)
	if err := errors.Join(append(errs, err)...); err != nil {
		return err
	}
	uids := sets.List(pods.uids.Insert(withDir...))
	for _, uid := range uids {
		// The next node of this root directory has the drivers unpublish such volumes, and then removes the directory.
		if err := machine.RemovePod(ctx, uid, true); !r.onlyRoot || !errors.Is(err, pluginapi.ErrPublished) {
			errs = append(errs, err)
		}
	}
	if err := errors.Join(append(errs, machine.RemoveLogLinks())...); err != nil {
		return err
	}
	if len(uids) > 0 {
		r.removed("%d pod(s), with their volumes and logs", len(uids))
	}
	return nil
}

// hostRuntime is the runtime that local.Host sees during a reset.
type hostRuntime struct {
	*cri.Client
	// offline makes every list empty, so that local.Host removes pods although it cannot verify that they have stopped.
	offline bool
}

func (h hostRuntime) SelectSandboxes(ctx context.Context, labels map[string]string) ([]*runtimeapi.PodSandbox, error) {
	if h.offline {
		return nil, nil
	}
	return h.Client.SelectSandboxes(ctx, labels)
}

func (h hostRuntime) SelectContainers(ctx context.Context, labels map[string]string) ([]*runtimeapi.Container, error) {
	if h.offline {
		return nil, nil
	}
	return h.Client.SelectContainers(ctx, labels)
}

// RuntimeConfig reports a fixed cgroup driver without calling the runtime, because Options.Cgroups does not depend on it.
func (hostRuntime) RuntimeConfig(context.Context) (*runtimeapi.RuntimeConfigResponse, error) {
	return &runtimeapi.RuntimeConfigResponse{Linux: &runtimeapi.LinuxRuntimeConfiguration{}}, nil
}
