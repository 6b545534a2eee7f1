// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package poweroff

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"time"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/rootdir"
	"github.com/tombolo-dev/tombolo/internal/util/atomicfile"
)

const (
	// interruptedFile is in a pod's directory.
	interruptedFile    = "interrupted.json"
	interruptedVersion = 1
	// containerd reports this exit code and reason for a container that was running when the machine stopped.
	unknownExitCode   = 255
	unknownExitReason = "Unknown"
	// signalLead allows for the containers that systemd signals just before the units whose stop reveals the shutdown.
	signalLead = 500 * time.Millisecond
)

// interruptedRecord lists the IDs of a pod's containers that the last shutdown stopped.
type interruptedRecord struct {
	Version    int      `json:"version"`
	Containers []string `json:"containers"`
}

// exitedInShutdown returns those of the exited containers that exited after the shutdown began. systemd stops a container at once if it
// also stops the container's slice, and so can be faster than the Handler.
func (h *Handler) exitedInShutdown(ctx context.Context, exited []*runtimeapi.Container, signaled time.Time) []*runtimeapi.Container {
	if len(exited) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	began := h.shutdownStart(ctx, signaled).Add(-signalLead)
	var interrupted []*runtimeapi.Container
	for _, c := range exited {
		status, err := h.opts.Runtime.ContainerStatus(ctx, c.GetId())
		if err != nil {
			uid := c.GetLabels()[cri.LabelPodUID]
			h.opts.Logger.Warn("Failed to get container status", "uid", uid, "container", c.GetMetadata().GetName(), "error", err)
			continue
		}
		// An exit in the future predates a reset of the clock.
		if finished := time.Unix(0, status.GetFinishedAt()); finished.After(began) && !finished.After(h.opts.Clock.Now()) {
			interrupted = append(interrupted, c)
		}
	}
	return interrupted
}

// recordInterrupted only logs a failure, because the shutdown stops the containers regardless.
func (h *Handler) recordInterrupted(containers []*runtimeapi.Container) {
	for uid, ofPod := range byPod(containers) {
		record := interruptedRecord{Version: interruptedVersion}
		for _, c := range ofPod {
			record.Containers = append(record.Containers, c.GetId())
		}
		if err := writeInterrupted(filepath.Join(h.opts.PodsDir, uid), record); err != nil {
			h.opts.Logger.Warn("Failed to record the containers that the shutdown stops", "uid", uid, "error", err)
		}
	}
}

func writeInterrupted(podDir string, record interruptedRecord) error {
	data, err := json.Marshal(record)
	if err != nil {
		return err
	}
	root, err := os.OpenRoot(podDir)
	if err != nil {
		return err
	}
	defer root.Close()
	return atomicfile.Write(root, interruptedFile, rootdir.TempPrefix+interruptedFile, data, 0o600)
}

// correctExit marks a container that a shutdown has stopped, and replaces its exit code 0. Many programs exit with 0 at SIGTERM, and an
// unfinished Job would then count as complete.
func (h *Handler) correctExit(status *runtimeapi.ContainerStatus) {
	uid := status.GetLabels()[cri.LabelPodUID]
	if status.GetState() != runtimeapi.ContainerState_CONTAINER_EXITED || !filepath.IsLocal(uid) {
		return
	}
	data, err := os.ReadFile(filepath.Join(h.opts.PodsDir, uid, interruptedFile))
	if err != nil {
		return
	}
	var record interruptedRecord
	if err := json.Unmarshal(data, &record); err != nil || record.Version != interruptedVersion {
		return
	}
	if !slices.Contains(record.Containers, status.GetId()) {
		return
	}
	if status.Annotations == nil {
		status.Annotations = map[string]string{}
	}
	status.Annotations[cri.AnnotationStoppedByShutdown] = "true"
	if status.GetExitCode() == 0 {
		status.ExitCode = unknownExitCode
		status.Reason = unknownExitReason
	}
}
