// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package hooks

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/fsutil"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/poddir"
)

// PruneThreshold is the number of hook records that a pod can have before stale ones are removed.
const PruneThreshold = 50

// hookRecord is the stored state of a hook: written before the hook starts, and updated with its result.
type hookRecord struct {
	// Action describes the hook for debugging. It omits HTTP headers, which may be secret.
	Action      string    `json:"action"`
	BegunAt     time.Time `json:"begunAt"`
	SleepsUntil time.Time `json:"sleepsUntil,omitzero"`
	// LeavesAnswer is set if the command survives this process and has a response file. Uptime is the system uptime at its start.
	LeavesAnswer bool          `json:"leavesAnswer,omitempty"`
	Uptime       time.Duration `json:"uptime,omitempty"`

	EndedAt time.Time `json:"endedAt,omitzero"`
	storedResult
}

// storedResult is host.HookResult with the JSON names of the stored format.
type storedResult struct {
	ExitCode       int32         `json:"exitCode"`
	Output         string        `json:"output,omitempty"`
	TimedOut       bool          `json:"timedOut,omitempty"`
	Interrupted    bool          `json:"interrupted,omitempty"`
	ContainerEnded bool          `json:"containerEnded,omitempty"`
	HTTPFallback   bool          `json:"httpFallback,omitempty"`
	Duration       time.Duration `json:"duration,omitempty"`
}

func newHookRecord(req host.HookRequest, begunAt time.Time) *hookRecord {
	record := &hookRecord{BegunAt: begunAt}
	switch {
	case req.HTTPGet != nil:
		record.Action = fmt.Sprintf("GET %s port %d", req.HTTPGet.Host, req.HTTPGet.Port)
	case req.Sleep != nil:
		record.Action = fmt.Sprintf("sleep %s", *req.Sleep)
		record.SleepsUntil = begunAt.Add(*req.Sleep)
	default:
		record.Action = fmt.Sprintf("exec %q", req.Command)
	}
	return record
}

// result returns the recorded result. A record without an end time yields Interrupted.
func (r *hookRecord) result() *host.HookResult {
	if r.EndedAt.IsZero() {
		return &host.HookResult{ExitCode: noExitCode, Interrupted: true}
	}
	result := host.HookResult(r.storedResult)
	return &result
}

func (k hookKey) path() string {
	return filepath.Join(poddir.Path(k.uid), poddir.HooksDir, k.containerID+"."+k.kind+".json")
}

// readRecord returns the record of a hook, or nil if the hook never started. A corrupt record counts as started.
func (r *Runner) readRecord(key hookKey) (*hookRecord, error) {
	data, err := r.Root.ReadFile(key.path())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading hook record: %w", err)
	}
	return parseRecord(data), nil
}

func parseRecord(data []byte) *hookRecord {
	record := &hookRecord{}
	if err := json.Unmarshal(data, record); err != nil {
		return &hookRecord{}
	}
	return record
}

// writeRecord stores the record atomically and durably.
func (r *Runner) writeRecord(key hookKey, record *hookRecord) error {
	if err := fsutil.WriteJSON(r.Root, key.path(), key.path()+".new", record); err != nil {
		return fmt.Errorf("writing hook record: %w", err)
	}
	return nil
}

// pruneRecords removes the records of containers that no longer exist, since a crash-looping pod adds records with each restart.
// Errors are ignored: the remaining records are removed with the pod.
func (r *Runner) pruneRecords(ctx context.Context, uid types.UID) {
	dir := filepath.Join(poddir.Path(uid), poddir.HooksDir)
	entries, err := fs.ReadDir(r.Root.FS(), dir)
	if err != nil || len(entries) <= PruneThreshold {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, runtimeTimeout)
	defer cancel()
	containers, err := r.Runtime.SelectContainers(ctx, map[string]string{cri.LabelPodUID: string(uid)})
	if err != nil {
		return
	}
	exist := map[string]bool{}
	for _, c := range containers {
		exist[c.GetId()] = true
	}
	for _, entry := range entries {
		if id, _, _ := strings.Cut(entry.Name(), "."); !exist[id] {
			_ = r.Root.Remove(filepath.Join(dir, entry.Name()))
		}
	}
}

// truncate cuts text to MaxOutput bytes and replaces invalid UTF-8.
func truncate(text string) string {
	return strings.ToValidUTF8(text[:min(len(text), MaxOutput)], "\uFFFD")
}
