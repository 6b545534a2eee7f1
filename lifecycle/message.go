// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/containermap"
	"github.com/tombolo-dev/tombolo/lifecycle/status"
)

// The kubelet's limits for a termination message.
const (
	messageFileBytes = batch.MessageBytes
	messageLogBytes  = 2048
	messageLogLines  = 80
)

// logRecordBytes is an upper bound on the overhead of one CRI log record: timestamp, stream, tag and separators.
const logRecordBytes = 64

const (
	// messageTimeout bounds the reads for one runtime status, so that an unreadable file cannot block the pod for longer.
	messageTimeout = 10 * time.Second
	// messageAttempts is the number of timed-out reads after which a container's exit is reported without a message.
	messageAttempts = 3
	// earlyReadTimeout bounds readStopped, whose reads collect repeats.
	earlyReadTimeout = 2 * time.Second
)

// messages caches the termination messages of exited containers. Each message is read once, while its file still exists, so that
// status generation can be a pure function.
type messages struct {
	logs host.LogReader
	byID containermap.Map[message]
}

type message struct {
	text     string
	final    bool // text is not read again
	timeouts int
}

// collect reads the messages of newly exited containers and drops those of removed containers. It only returns link errors, after
// which the caller must retry so that the message is not lost. After messageAttempts timeouts the message is left empty.
func (m *messages) collect(ctx context.Context, pod *v1.Pod, rs *cri.PodStatus) error {
	m.byID.Retain(pod.UID, rs)
	bounded, cancel := context.WithTimeout(ctx, messageTimeout)
	defer cancel()
	var errs []error
	for i := range rs.Containers {
		cs := &rs.Containers[i]
		msg := m.byID.Get(pod.UID, cs.ID)
		if cs.State != cri.ContainerExited || msg.final {
			continue
		}
		text, err := m.read(bounded, pod, cs)
		switch {
		case err == nil:
			msg.text, msg.final = text, true
		case ctx.Err() != nil:
			return ctx.Err()
		case isTimeout(err):
			msg.timeouts++
			msg.final = msg.timeouts >= messageAttempts
		}
		m.byID.Set(pod.UID, cs.ID, msg)
		if !msg.final {
			errs = append(errs, fmt.Errorf("reading the termination message of container %q: %w", cs.Name, err))
		}
	}
	return errors.Join(errs...)
}

// readStopped returns, by container ID, the final messages of the containers that were running in before and have been stopped
// since. It omits a message that it cannot read in time or that depends on the exit code, and leaves that to collect.
func (m *messages) readStopped(ctx context.Context, before *cri.PodStatus) map[string]string {
	ctx, cancel := context.WithTimeout(ctx, earlyReadTimeout)
	defer cancel()
	texts := map[string]string{}
	var mu sync.Mutex
	var reads sync.WaitGroup
	for i := range before.Containers {
		cs := &before.Containers[i]
		if cs.State != cri.ContainerRunning {
			continue
		}
		reads.Go(func() {
			if text, err := m.readFile(ctx, cs); err == nil && (text != "" || !mayFallBackToLogs(cs)) {
				mu.Lock()
				defer mu.Unlock()
				texts[cs.ID] = text
			}
		})
	}
	reads.Wait()
	return texts
}

// putAll caches the result of readStopped.
func (m *messages) putAll(uid types.UID, texts map[string]string) {
	for id, text := range texts {
		m.byID.Set(uid, id, message{text: text, final: true})
	}
}

// isTimeout reports whether a read timed out. Errors from a disconnected link do not count, because the link will reconnect.
func isTimeout(err error) bool {
	return errdefs.IsDeadlineExceeded(err) || errors.Is(err, context.DeadlineExceeded)
}

func (m *messages) read(ctx context.Context, pod *v1.Pod, cs *cri.ContainerStatus) (string, error) {
	if known, ok := messageFromStatus(pod, cs.ID); ok {
		return known, nil
	}
	text, err := m.readFile(ctx, cs)
	if err != nil || text != "" || !fallsBackToLogs(cs) {
		return text, err
	}
	return m.readLog(ctx, cs)
}

// messageFromStatus returns the message already published in the pod's status, which outlives the termination log file.
func messageFromStatus(pod *v1.Pod, id string) (string, bool) {
	want := cri.APIContainerID(id)
	all := slices.Concat(
		pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses, pod.Status.EphemeralContainerStatuses)
	for i := range all {
		for _, t := range []*v1.ContainerStateTerminated{all[i].State.Terminated, all[i].LastTerminationState.Terminated} {
			if t != nil && t.ContainerID == want && t.Reason != status.ReasonStatusUnknown { // the node synthesizes that state
				return t.Message, true
			}
		}
	}
	return "", false
}

func (m *messages) readFile(ctx context.Context, cs *cri.ContainerStatus) (string, error) {
	if cs.TerminationMessageFile != nil {
		return *cs.TerminationMessageFile, nil
	}
	if cs.TerminationMessageHostPath == "" {
		return "", nil
	}
	b, err := m.logs.ReadTail(ctx, cs.TerminationMessageHostPath, messageFileBytes)
	return string(b), onlyLinkErrors(ctx, err)
}

func fallsBackToLogs(cs *cri.ContainerStatus) bool {
	return mayFallBackToLogs(cs) && cs.ExitCode != 0 && cs.Reason != "ContainerCannotRun"
}

func mayFallBackToLogs(cs *cri.ContainerStatus) bool {
	return cs.Annotations[cri.AnnotationTerminationMessagePolicy] == string(v1.TerminationMessageFallbackToLogsOnError)
}

// readLog returns the tail of the container's log. Because the link may be slow, it starts with a small read and only enlarges it
// if the tail begins inside a long line.
func (m *messages) readLog(ctx context.Context, cs *cri.ContainerStatus) (string, error) {
	if cs.LogPath == "" {
		return "", nil
	}
	for limit := int64(messageLogBytes + messageLogLines*logRecordBytes); ; limit *= 4 {
		b, err := m.logs.ReadTail(ctx, cs.LogPath, limit)
		if err != nil {
			return "", onlyLinkErrors(ctx, err)
		}
		whole := int64(len(b)) < limit
		if !whole {
			_, b, _ = bytes.Cut(b, []byte("\n")) // the first record may be truncated
		}
		if text, enough := endOfLog(b); whole || enough {
			return text, nil
		}
	}
}

// endOfLog returns the text of the last log records, up to the message limits, and whether a limit was reached. An unterminated
// record does not count as a line.
func endOfLog(log []byte) (text string, enough bool) {
	records := bytes.SplitAfter(log, []byte("\n"))
	if more := len(records) - 1 - messageLogLines; more >= 0 {
		records, enough = records[more:], true
	}
	var out []byte
	for _, record := range records {
		if _, _, part, ok := cri.ParseLogRecord(record); ok {
			out = append(out, part...)
		}
	}
	return string(out[max(0, len(out)-messageLogBytes):]), enough || len(out) >= messageLogBytes
}

// onlyLinkErrors drops errors about the file itself, which only mean that there is no message.
func onlyLinkErrors(ctx context.Context, err error) error {
	if err != nil && (errdefs.IsUnavailable(err) || errdefs.IsDeadlineExceeded(err) || ctx.Err() != nil) {
		return err
	}
	return nil
}
