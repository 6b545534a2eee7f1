// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package local

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/host"
	"github.com/tombolo-dev/tombolo/internal/connholder"
)

const (
	// answerPeriod is how often it is looked for the answer to a command that an earlier process began.
	answerPeriod = 100 * time.Millisecond
	// commandPeriod is how often it is looked whether a command runs that has no answer.
	commandPeriod = time.Second
	// answerPatience is how long there may be neither an answer nor a process of the command.
	answerPatience = 10 * time.Second
)

// command runs the command of a hook, without a timeout of the runtime's, which counts whole seconds and cannot be shortened. The runtime
// kills the process when ctx ends, unless that is because this process does.
func (s *hooks) command(ctx context.Context, req host.HookRequest) (*runtimeapi.ExecSyncResponse, error) {
	if s.host.commands == nil {
		return s.host.runtime.ExecSync(ctx, req.ContainerID, req.Command, 0)
	}
	answer, err := s.host.createAnswer(keyOf(req))
	if err != nil {
		s.host.logger.Warn("a hook ends with this process, nobody could learn how it ended", "uid", req.PodUID, "error", err)
		return s.host.runtime.ExecSync(ctx, req.ContainerID, req.Command, 0)
	}
	defer func() { _ = answer.Close() }()
	return s.host.commands.ExecSync(ctx, req.ContainerID, req.Command, answer)
}

// leavesAnswer says whether a hook has a file for its answer from before it begins.
func (s *hooks) leavesAnswer(req host.HookRequest) bool {
	return s.host.commands != nil && len(req.Command) > 0
}

// takeOver waits for the end of a hook that an earlier process began, and says whether it is on record.
func (s *hooks) takeOver(key hookKey, record *hookRecord, run *hookRun, logger *slog.Logger) (result *host.HookResult, recorded bool) {
	action := func(ctx context.Context) *host.HookResult { return s.awaitAnswer(ctx, key, record.Uptime) }
	if left := record.SleepsUntil.Sub(s.host.clock.Now()); !record.SleepsUntil.IsZero() {
		action = func(ctx context.Context) *host.HookResult {
			return hookResult(ctx, &host.HookResult{}, s.sleep(ctx, max(left, 0)))
		}
	} else if !record.LeavesAnswer {
		return record.result(), true
	}
	logger.Info("hook goes on that was begun before this process")
	result = s.act(key, run, action)
	return result, s.conclude(key, record, result, logger)
}

// awaitAnswer returns how a command ended that was begun by an earlier process. It is interrupted if nobody learns that and nothing of it is seen.
func (s *hooks) awaitAnswer(ctx context.Context, key hookKey, since time.Duration) *host.HookResult {
	ticker := s.host.clock.NewTicker(answerPeriod)
	defer ticker.Stop()
	w := &commandWatch{host: s.host, containerID: key.containerID, since: since, seenAt: s.host.clock.Now()}
	for {
		answer, state, err := s.host.readAnswer(key)
		switch {
		case answer != nil:
			return s.commandResult(ctx, key.containerID, answer, nil)
		case err != nil || state == answerNone || w.gone(state == answerLost):
			if state == answerLost && w.seen { // it outlived the runtime, too
				return &host.HookResult{Output: unknownEnd}
			}
			return (&hookRecord{}).result()
		}
		select {
		case <-ctx.Done():
			return hookResult(ctx, nil, ctx.Err())
		case <-ticker.C():
		}
	}
}

// commandWatch looks for the processes of a command whose answer may never come: it was killed, or the earlier process had the answer
// and no time to write it down.
type commandWatch struct {
	host        *Host
	containerID string
	since       time.Duration // since the boot, when the command was begun

	lookedAt time.Time
	lost     bool // what was said then
	seen     bool
	seenAt   time.Time
}

// gone says whether the command does not run. While an answer may come, that is believed only after a while. A runtime of virtual machines shows
// nothing: then the answer tells.
func (w *commandWatch) gone(lost bool) bool {
	now := w.host.clock.Now()
	if lost == w.lost && now.Sub(w.lookedAt) < commandPeriod {
		return false
	}
	w.lookedAt, w.lost = now, lost
	commands, visible := w.host.commandsIn(w.containerID, w.since)
	if len(commands) > 0 {
		w.seen, w.seenAt = true, now
		return false
	}
	return lost || visible && now.Sub(w.seenAt) >= answerPatience
}

// answerPath is the file with the answer to the command of a hook. It is locked as long as somebody may write it.
func (k hookKey) answerPath() string {
	return filepath.Join(podDir(k.uid), hooksDir, k.containerID+"."+k.kind+".answer")
}

// createAnswer makes the file for the answer. Without a record nobody would look for it: then the command is better ended with this process.
func (h *Host) createAnswer(key hookKey) (*os.File, error) {
	if _, err := h.root.Lstat(key.path()); err != nil {
		return nil, err
	}
	file, err := h.root.OpenFile(key.answerPath(), os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return nil, err
	}
	if err := unix.Flock(int(file.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		return nil, errors.Join(fmt.Errorf("locking %s: %w", key.answerPath(), err), file.Close())
	}
	return file, nil
}

// neverBegun says that an earlier process died after it had put a command on record, and before it told the runtime.
func (h *Host) neverBegun(key hookKey, record *hookRecord) bool {
	if !record.LeavesAnswer || !record.EndedAt.IsZero() {
		return false
	}
	info, err := h.root.Lstat(key.answerPath())
	return errors.Is(err, fs.ErrNotExist) || err == nil && info.Size() == 0
}

// answerState says what is to be expected where there is no answer.
type answerState int

const (
	answerNone answerState = iota // nobody waits for one: the runtime has killed the command
	answerDue                     // somebody does
	answerLost                    // the runtime went away, and the command may have lived on
)

// readAnswer returns the answer to the command of a hook, nil if there is none.
func (h *Host) readAnswer(key hookKey) (*runtimeapi.ExecSyncResponse, answerState, error) {
	file, err := h.root.Open(key.answerPath())
	if err != nil {
		return nil, answerNone, err
	}
	defer func() { _ = file.Close() }()
	if err := unix.Flock(int(file.Fd()), unix.LOCK_SH|unix.LOCK_NB); errors.Is(err, unix.EWOULDBLOCK) {
		return nil, answerDue, nil
	} else if err != nil {
		return nil, answerNone, err
	}
	answer, lost, err := connholder.ReadAnswer(file)
	if lost {
		return nil, answerLost, err
	}
	return answer, answerNone, err
}

// removeAnswer is called when the record of the hook says how it ended.
func (h *Host) removeAnswer(key hookKey) { _ = h.root.Remove(key.answerPath()) }
