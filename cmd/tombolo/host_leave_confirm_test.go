// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clienttesting "k8s.io/client-go/testing"

	"github.com/tombolo-dev/tombolo/test/terminal"
)

// attachTerminal makes a pseudo-terminal the commands' stdin, and returns its keyboard.
func (c *commandPool) attachTerminal() *os.File {
	c.Helper()
	keyboard, stdin := terminal.Open(c.T)
	c.stdin = stdin
	return keyboard
}

// bindPod adds a pod to burst-0. controller is the kind of its controller, or "".
func (c *commandPool) bindPod(name, controller string, emptyDirs ...string) {
	c.Helper()
	pod := &v1.Pod{Namespace: "shop", Name: name, Spec: v1.PodSpec{NodeName: "burst-0"}}
	if controller != "" {
		pod.OwnerReferences = []metav1.OwnerReference{{Kind: controller, Name: name, Controller: new(true)}}
	}
	for _, volume := range emptyDirs {
		pod.Spec.Volumes = append(pod.Spec.Volumes, v1.Volume{Name: volume, EmptyDir: &v1.EmptyDirVolumeSource{}})
	}
	noError(c.T, c.api.Tracker().Add(pod))
}

func TestLeaveAndUninstallAskAtATerminalBeforeTheyDestroyData(t *testing.T) {
	for _, command := range []string{"leave", "uninstall"} {
		t.Run(command, func(t *testing.T) {
			m := newBareMachine(t)
			m.install()
			m.write("etc/tombolo/pending-join.sh", "")
			m.bindPod("debug", "")
			m.bindPod("db", "StatefulSet", "scratch", "cache")
			keyboard, before, args := m.attachTerminal(), m.files(), m.command(command, "--timeout=0s", "--force")
			for _, refusal := range []string{"n\n", "\n", "\x04"} {
				fmt.Fprint(keyboard, refusal)
				out := m.want(exitFailure, "nothing was changed", args...)
				wantContains(t, out, true, "pod shop/debug has no controller", "pod shop/db has emptyDir volumes (scratch, cache)", "[y/N]")
			}
			m.wantFiles(before)
			m.awaitClaimed(1)

			out, wait := m.start(t.Context(), args...)
			out.await(t, `\[y/N\]`)
			m.bindPod("late", "")
			fmt.Fprintln(keyboard, "y")
			out.await(t, `(?s)\[y/N\].*pod shop/late has no controller.*\[y/N\]`)
			fmt.Fprintln(keyboard, "yes")
			if wait() != exitSuccess {
				t.Fatalf("the command has failed:\n%s", out)
			}
			m.awaitClaimed(0)
		})
	}
}

func TestLeaveAsksAtATerminalIfTheLossesAreUnknown(t *testing.T) {
	c := newCommandPool(t, 1)
	var broken atomic.Bool
	c.api.Lock() // the pool already uses the client
	c.api.PrependReactor("list", "pods", func(clienttesting.Action) (bool, runtime.Object, error) {
		return broken.Load(), nil, errors.New("etcd is down")
	})
	c.api.Unlock()
	invitation, _ := c.token()
	m, keyboard := c.joinWithPod(invitation), c.attachTerminal()
	refuse := func(cause string, flags ...string) {
		t.Helper()
		fmt.Fprintln(keyboard, "n")
		out := c.want(exitFailure, "nothing was changed", m.host(slices.Concat([]string{"leave", "--force", "--timeout=0s"}, flags)...)...)
		wantContains(t, out, true, "cannot determine", cause)
		m.wantPod(true)
	}
	refuse("connection refused", "--connect=127.0.0.1:"+freePort(t))
	broken.Store(true)
	refuse("internal error")
	broken.Store(false)
	c.revokeOnlyHost()
	refuse("has no Node in a pool, but has pods")

	fmt.Fprintln(keyboard, "y")
	c.want(exitSuccess, "Left the pool", m.host("leave")...)
	m.wantPod(false)
}

func TestLeaveAndUninstallDoNotAskWithoutANeed(t *testing.T) {
	for name, prepare := range map[string]func(*bareMachine) (flags []string){
		"nothing to lose": func(*bareMachine) []string { return nil },
		"removed before": func(m *bareMachine) []string {
			m.revokeOnlyHost()
			return nil
		},
		"a script": func(m *bareMachine) []string {
			m.bindPod("debug", "", "scratch")
			m.stdin = strings.NewReader("n\n")
			return nil
		},
		"consent by flag": func(m *bareMachine) []string {
			m.bindPod("debug", "", "scratch")
			return []string{"--yes"}
		},
	} {
		for _, command := range []string{"leave", "uninstall"} {
			t.Run(name+"/"+command, func(t *testing.T) {
				m := newBareMachine(t)
				m.install()
				fmt.Fprintln(m.attachTerminal(), "n")
				m.want(exitSuccess, "Left the pool", m.command(append([]string{command, "--timeout=0s"}, prepare(m)...)...)...)
				m.awaitClaimed(0)
			})
		}
	}
}
