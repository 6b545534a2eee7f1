// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/containerd/errdefs"
	"github.com/google/go-cmp/cmp"
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/status"
)

// slowLogs returns its error for reads of the files in late.
type slowLogs struct {
	host.LogReader
	late string
	err  error
}

func (s *slowLogs) ReadTail(_ context.Context, path string, _ int64) ([]byte, error) {
	if path == s.late {
		return nil, s.err
	}
	return []byte("left in " + path), nil
}

func endedContainer(id string) cri.ContainerStatus {
	return cri.ContainerStatus{ID: id, Name: id, State: cri.ContainerExited, ExitCode: 1, TerminationMessageHostPath: id}
}

func TestTerminationMessageReadTimesOut(t *testing.T) {
	pod := &v1.Pod{}
	pod.UID = "u"
	rs := &cri.PodStatus{Containers: []cri.ContainerStatus{endedContainer("bad"), endedContainer("good")}}
	for _, tt := range []struct {
		desc  string
		err   error
		tries int // that fail; -1 for all
	}{
		{"timeout", context.DeadlineExceeded, messageAttempts - 1},
		{"timeout reported by the link", fmt.Errorf("calling the host: %w", context.DeadlineExceeded), messageAttempts - 1},
		{"the link is down", errdefs.ErrUnavailable, -1},
		{"there is no file", errdefs.ErrNotFound, 0},
	} {
		t.Run(tt.desc, func(t *testing.T) {
			m := &messages{logs: &slowLogs{late: "bad", err: tt.err}}
			for i := range 3 * messageAttempts {
				err := m.collect(t.Context(), pod, rs)
				if wantErr := tt.tries < 0 || i < tt.tries; (err != nil) != wantErr {
					t.Fatalf("try %d: %v", i, err)
				}
				if got := m.byID.Get("u", "good").text; got != "left in good" {
					t.Fatalf("the other container's message is %q", got)
				}
			}
		})
	}
}

func TestInferredExitDoesNotReplaceTerminationMessage(t *testing.T) {
	pod := &v1.Pod{}
	pod.UID = "u"
	pod.Status.ContainerStatuses = []v1.ContainerStatus{{State: v1.ContainerState{Terminated: &v1.ContainerStateTerminated{
		ContainerID: cri.APIContainerID("good"), Reason: status.ReasonStatusUnknown, Message: "nobody saw it",
	}}}}
	m := &messages{logs: &slowLogs{}}
	if err := m.collect(t.Context(), pod, &cri.PodStatus{Containers: []cri.ContainerStatus{endedContainer("good")}}); err != nil {
		t.Fatal(err)
	}
	if got := m.byID.Get("u", "good").text; got != "left in good" {
		t.Errorf("the message is %q, want what the container left", got)
	}
}

func TestCanceledMessageReadIsNotATimeout(t *testing.T) {
	pod := &v1.Pod{}
	rs := &cri.PodStatus{Containers: []cri.ContainerStatus{endedContainer("bad")}}
	m := &messages{logs: &slowLogs{late: "bad", err: context.DeadlineExceeded}}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	for range 3 * messageAttempts {
		if err := m.collect(ctx, pod, rs); err == nil {
			t.Fatal("the message was abandoned although the read was only cancelled")
		}
	}
}

// logFile is the log of a container without a termination message. It counts the bytes that are sent.
type logFile struct {
	host.LogReader
	raw   []byte
	texts []string
	sent  int
}

func (f *logFile) ReadTail(_ context.Context, _ string, limit int64) ([]byte, error) {
	tail := f.raw[max(0, len(f.raw)-int(limit)):]
	f.sent += len(tail)
	return tail, nil
}

// print writes a line as containerd does, which has records of 16 KiB at most.
func (f *logFile) print(text string) {
	const most = 16 << 10
	record := func(tag, text, end string) {
		f.raw = fmt.Appendf(f.raw, "2026-05-01T12:00:00.123456789+02:00 stderr %s %s\n", tag, text)
		f.texts = append(f.texts, text+end)
	}
	for ; len(text) > most; text = text[most:] {
		record("P", text[:most], "")
	}
	record("F", text, "\n")
}

// message is what a kubelet returns: the last 80 lines of the file, truncated to the last 2048 bytes.
func (f *logFile) message() string {
	text := strings.Join(f.texts[max(0, len(f.texts)-80):], "")
	return text[max(0, len(text)-2048):]
}

func (f *logFile) read(t *testing.T) string {
	t.Helper()
	cs := endedContainer("c")
	cs.TerminationMessageHostPath, cs.LogPath = "", "log"
	cs.Annotations = map[string]string{
		cri.AnnotationTerminationMessagePolicy: string(v1.TerminationMessageFallbackToLogsOnError),
	}
	got, err := (&messages{logs: f}).read(t.Context(), &v1.Pod{}, &cs)
	if err != nil {
		t.Fatal(err)
	}
	return got
}

func TestFallbackToLogsBoundsLinkTraffic(t *testing.T) {
	for _, tt := range []struct {
		desc        string
		lines, size int
		last        int
		most        int
	}{
		{"an empty log", 0, 0, -1, 0},
		{"one short line", 1, 10, -1, 100},
		{"empty lines", 1000, 0, -1, 8 << 10},
		{"short lines", 1000, 20, -1, 8 << 10},
		{"longer lines", 1000, 100, -1, 8 << 10},
		{"lines of the greatest length", 100, 16 << 10, -1, 40 << 10},
		{"a line of several records", 1, 100 << 10, -1, 40 << 10},
		{"a long line and a short one", 100, 16<<10 + 1, 10, 40 << 10},
	} {
		t.Run(tt.desc, func(t *testing.T) {
			f := &logFile{}
			for i := range tt.lines {
				f.print(strings.Repeat(string(rune('a'+i%26)), tt.size))
			}
			if tt.last >= 0 {
				f.print(strings.Repeat("!", tt.last))
			}
			if diff := cmp.Diff(f.message(), f.read(t)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
			if f.sent > tt.most {
				t.Errorf("%d bytes were sent, want %d at the most", f.sent, tt.most)
			}
		})
	}
}

func TestFallbackToLogsIncludesPartialLastLine(t *testing.T) {
	f := &logFile{}
	for range 100 {
		f.print("x")
	}
	f.raw = append(f.raw, "nonsense\n2026-05-01T12:00:00Z stdout F no room lef"...)
	if got, want := f.read(t), strings.Repeat("x\n", 79)+"no room lef"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func FuzzFallbackToLogsMatchesKubelet(f *testing.F) {
	f.Add(uint16(3000), uint16(1), uint16(2047), uint8(1))
	f.Add(uint16(1), uint16(20000), uint16(0), uint8(79))
	f.Fuzz(func(t *testing.T, a, b, c uint16, times uint8) {
		log := &logFile{}
		for range times {
			for i, n := range []uint16{a, b, c} {
				log.print(strings.Repeat(string(rune('a'+i)), int(n)))
			}
		}
		if diff := cmp.Diff(log.message(), log.read(t)); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
	})
}
