// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	upgradepb "github.com/tombolo-dev/tombolo/internal/feature/upgrade/pb"
)

func requireCode(t *testing.T, err error, code codes.Code, text string) {
	t.Helper()
	if status.Code(err) != code || !strings.Contains(fmt.Sprint(err), text) {
		t.Errorf("got %v, want %s with %q", err, code, text)
	}
}

func TestConfirmationInstallsTheBinary(t *testing.T) {
	m := startMachine(t, true, time.Minute)
	crashing := script("exit 1")
	must(t, m.upload(crashing, ""))
	m.requireFailure(crashing, "", "exit status 1")

	m.startTrial()
	m.requireInstalled(m.old, failureFile, candidateFile)
	requireCode(t, m.upload(crashing, "again"), codes.FailedPrecondition, "in progress")
	requireCode(t, m.confirm(m.old), codes.FailedPrecondition, "the running binary is")
	must(t, m.confirm(m.next))
	state := m.await("the main process runs the new binary", func(*upgradepb.GetStateResponse) bool {
		path, _ := os.Readlink(fmt.Sprintf("/proc/%d/exe", m.process.Process.Pid))
		return path == string(m.binary)
	})
	if state.GetSha256() != sumOf(m.next) || state.GetAwaitingConfirmation() || state.GetFailure() != nil ||
		!state.GetAllowed() || state.GetArchitecture() != runtime.GOARCH || state.GetVersion() != "test" {
		t.Errorf("the state is %v", state)
	}
	must(t, m.confirm(m.next))
	m.await("the installed binary serves", func(*upgradepb.GetStateResponse) bool { return true })
	m.requireInstalled(m.next, crashFile, previousFile, probationFile)
	if previous, err := os.ReadFile(m.binary.path(previousFile)); sumOf(previous) != sumOf(m.old) {
		t.Errorf("the old binary was not kept: %v", err)
	}

	m.old, m.next = m.next, m.old
	m.startTrial() // the new binary upgrades too
	if dir, err := RemoveFiles(string(m.binary)); dir != filepath.Join(m.dir, ".tombolo.upgrade") || err != nil {
		t.Errorf("RemoveFiles returned %q, %v", dir, err)
	}
	m.requireInstalled(m.old)
}

func TestFailedBinaryIsTriedAgainOnlyInANewAttempt(t *testing.T) {
	m := startMachine(t, true, time.Minute)
	crashing := script("kill -SEGV $$")
	must(t, m.upload(crashing, "1"))
	m.requireFailure(crashing, "1", "exited before the node confirmed it (signal: segmentation fault")
	must(t, m.signal(syscall.SIGTERM))
	m.start(true, time.Minute)
	requireCode(t, m.upload(crashing, "1"), codes.FailedPrecondition, "has failed before")
	must(t, m.upload(crashing, "2"))
	m.requireFailure(crashing, "2", "segmentation fault")
}

func TestUnconfirmedBinaryIsReverted(t *testing.T) {
	m := startMachine(t, true, 3*time.Second)
	hanging := script("exec sleep 600")
	must(t, m.upload(hanging, ""))
	m.requireFailure(hanging, "", "did not confirm the new binary within 3s")
}

func TestFailedCheckKeepsTheHostRunning(t *testing.T) {
	m := startMachine(t, true, time.Minute)
	must(t, os.WriteFile(filepath.Join(m.dir, "invalid"), nil, 0o600))
	for reason, binary := range map[string][]byte{
		"the new binary failed to check the host's configuration (exit status 1): --policy: unknown key":     m.next,
		"the running binary failed to check the host's configuration (exit status 1): --policy: unknown key": script(""),
		"exec format error": []byte("no program"),
	} {
		requireCode(t, m.upload(binary, ""), codes.FailedPrecondition, reason)
		m.requireFailure(binary, "", reason)
	}
}

func TestInterruptedTrialKeepsTheOldBinaryAndIsNoFailure(t *testing.T) {
	m := startMachine(t, true, time.Minute)
	for _, sig := range []syscall.Signal{syscall.SIGKILL, syscall.SIGTERM} {
		m.startTrial()
		if err := m.signal(sig); (err == nil) != (sig == syscall.SIGTERM) {
			t.Errorf("after %v, the supervisor returned %v", sig, err)
		}
		m.start(true, time.Minute)
		m.requireInstalled(m.old)
	}
}

func TestNothingIsWrittenWithoutConsent(t *testing.T) {
	m := startMachine(t, false, time.Minute)
	state := m.await("the host serves", func(*upgradepb.GetStateResponse) bool { return true })
	if state.GetAllowed() || !strings.Contains(state.GetDeniedReason(), "--allow-upgrades") {
		t.Errorf("the state is %v", state)
	}
	requireCode(t, m.upload(script(""), ""), codes.PermissionDenied, "--allow-upgrades")
	m.requireInstalled(m.old)
	if _, err := os.Lstat(m.binary.path("")); !os.IsNotExist(err) {
		t.Errorf("the directory exists: %v", err)
	}
}

func TestInvalidUploadLeavesNoFile(t *testing.T) {
	m := startMachine(t, true, time.Minute)
	binary := script("")
	sum, size, data := sumOf(binary), int64(len(binary)), compress(t, binary)
	for _, tt := range []struct {
		header *upgradepb.Header
		data   []byte
		want   string
	}{
		{&upgradepb.Header{}, data, "header.sha256"},
		{&upgradepb.Header{Sha256: strings.ToUpper(sum), Size: size}, data, "header.sha256"},
		{&upgradepb.Header{Sha256: sum}, data, "header.size"},
		{&upgradepb.Header{Sha256: sum, Size: maxSize + 1}, data, "header.size"},
		{&upgradepb.Header{Sha256: sum, Size: size, Attempt: strings.Repeat("a", maxAttempt+1)}, data, "header.attempt"},
		{&upgradepb.Header{Sha256: sum, Size: size, Offset: -1}, data, "header.offset"},
		{&upgradepb.Header{Sha256: sum, Size: size, Offset: size + 1}, data, "header.offset"},
		{&upgradepb.Header{Sha256: sum, Size: size, Offset: 1}, data, "the host has 0 bytes"},
		{&upgradepb.Header{Sha256: sumOf(nil), Size: size}, data, "does not match"},
		{&upgradepb.Header{Sha256: sum, Size: 3}, data, "received 4 bytes"},
		{&upgradepb.Header{Sha256: sum, Size: size + 1}, data, "does not match"},
		{&upgradepb.Header{Sha256: sum, Size: size}, data[:len(data)/2], "gzip"},
		{&upgradepb.Header{Sha256: sum, Size: size}, binary, "gzip"},
		{&upgradepb.Header{Sha256: sum, Size: size}, nil, "gzip"},
	} {
		requireCode(t, m.send(tt.header, tt.data), codes.InvalidArgument, tt.want)
		m.requireInstalled(m.old)
	}
}

func TestFullDiskIsNoFailureOfTheBinary(t *testing.T) {
	m := startMachine(t, true, time.Minute)
	dir := m.binary.path("")
	must(t, os.Mkdir(dir, 0o700))
	if err := unix.Mount("tmpfs", dir, "tmpfs", 0, "size=64k"); err != nil {
		t.Skipf("mounting a small filesystem: %v", err)
	}
	defer func() { must(t, unix.Unmount(dir, unix.MNT_DETACH)) }()
	requireCode(t, m.upload(m.next, ""), codes.ResourceExhausted, "free up")
	m.requireInstalled(m.old)
}
