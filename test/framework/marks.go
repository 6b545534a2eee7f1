// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/poll"
)

// MarkPath returns the path of a marker file through which the test's pods signal the test.
func (f *Fixture) MarkPath(name string) string { return filepath.Join(f.MarkDir, name) }

// MarkTime returns when a pod created the mark, or the zero time if none has.
func (f *Fixture) MarkTime(name string) time.Time {
	info, err := os.Stat(f.MarkPath(name))
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}

// AwaitMark waits for a mark.
func (f *Fixture) AwaitMark(name string) {
	f.Helper()
	poll.Eventually(f.T, Timeout, "the mark "+name, func() error {
		_, err := os.Stat(f.MarkPath(name))
		return err
	})
}

// AwaitMarkLines waits until a mark has the given number of lines, because a container is running shortly before its process does anything.
func (f *Fixture) AwaitMarkLines(name string, n int) {
	f.Helper()
	poll.Eventually(f.T, Timeout, fmt.Sprintf("%d lines of the mark %s", n, name), func() error {
		if got := f.MarkLines(name); got < n {
			return fmt.Errorf("there are %d", got)
		}
		return nil
	})
}

// MarkLines counts the lines of a mark.
func (f *Fixture) MarkLines(name string) int {
	data, err := os.ReadFile(f.MarkPath(name))
	if err != nil {
		return 0
	}
	return bytes.Count(data, []byte("\n"))
}

// PutMark creates a mark for a pod.
func (f *Fixture) PutMark(name string) {
	f.Helper()
	Must(f.T, os.WriteFile(f.MarkPath(name), nil, 0o666))
}

// ReadMark returns what a pod wrote into a mark.
func (f *Fixture) ReadMark(name string) string {
	f.Helper()
	content, err := os.ReadFile(f.MarkPath(name))
	Must(f.T, err)
	return string(content)
}

// RequireRuns checks the number of lines of each mark.
func RequireRuns(f *Fixture, want map[string]int) {
	f.Helper()
	for mark, n := range want {
		if got := f.MarkLines(mark); got != n {
			f.Errorf("%s ran %d times, want %d", mark, got, n)
		}
	}
}

// RequireOrder fails unless the marks were all created, in this order.
func RequireOrder(f *Fixture, marks ...string) {
	f.Helper()
	var last time.Time
	for i, name := range marks {
		at := f.MarkTime(name)
		if at.IsZero() {
			f.Errorf("no mark %s", name)
			continue
		}
		if at.Before(last) {
			f.Errorf("%s came %v before %s", name, last.Sub(at), marks[i-1])
		}
		last = at
	}
}

// RequireOnce fails unless each of the parts of a full pod ran once, and the pod has no restarts if there is a status.
func RequireOnce(f *Fixture, name string, pod *v1.Pod, parts ...string) {
	f.Helper()
	for _, part := range parts {
		f.AwaitMarkLines(name+"-"+part, 1)
		if n := f.MarkLines(name + "-" + part); n != 1 {
			f.Errorf("%s of pod %s ran %d times", part, name, n)
		}
	}
	if pod == nil {
		return
	}
	for _, c := range append(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses...) {
		if c.RestartCount != 0 {
			f.Errorf("container %s of pod %s: %d restarts are told", c.Name, name, c.RestartCount)
		}
	}
	if events := f.EventsOf(pod, "Unhealthy"); len(events) > 0 {
		f.Errorf("a probe of pod %s is told to have failed: %s", name, events[0].Message)
	}
}

// AwaitMarkText waits until a mark of a pod contains the text.
func (f *Fixture) AwaitMarkText(mark, want string, within time.Duration) {
	f.Helper()
	poll.Eventually(f.T, within, "the pod sees "+want+" in "+mark, func() error {
		data, err := os.ReadFile(f.MarkPath(mark))
		if err == nil && !strings.Contains(string(data), want) {
			err = fmt.Errorf("it has %q", data)
		}
		return err
	})
}
