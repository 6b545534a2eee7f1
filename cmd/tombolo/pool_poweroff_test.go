// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// spotMachine has the unit that --leave-on-shutdown installs.
type spotMachine struct{ *bareMachine }

func newSpotMachine(t *testing.T) spotMachine {
	t.Helper()
	m := spotMachine{newBareMachine(t)}
	m.install("--leave-on-shutdown")
	return m
}

// startSetting runs the shell code in a setting of the installed unit while systemd starts target, and then starts the tombolo command
// that this code has called. wait is nil if it has called none.
func (m spotMachine) startSetting(ctx context.Context, key, target string) (out *output, wait func() int) {
	m.Helper()
	unit := strings.ReplaceAll(readText(m.T, m.path("etc/systemd/system/tombolo-pool.service")), "\\\n", " ")
	inUnit := *m.commandPool
	inUnit.env = map[string]string{}
	for _, variable := range regexp.MustCompile(`(?m)^Environment=(\w+)=(.*)$`).FindAllStringSubmatch(unit, -1) {
		inUnit.env[variable[1]] = variable[2]
	}
	m.write("stubs/systemctl", "#!/bin/sh\nprintf '%s\\n' '7 shutdown.target start waiting' '8 "+target+" start waiting'\n")
	m.write("stubs/tombolo", "#!/bin/sh\necho \"$*\"\ncat\n")
	expand := strings.NewReplacer("$$", "$", "${LEAVE_TIMEOUT}", "1h", "/usr/local/bin", m.path("stubs"), "/etc", m.path("etc"))
	shell := exec.CommandContext(ctx, "sh", "-c", expand.Replace(regexp.MustCompile(`(?m)^` + key + `=-?(.*)$`).FindStringSubmatch(unit)[1]))
	shell.Env = []string{"PATH=" + m.path("stubs") + ":/usr/bin:/bin"}
	called, err := shell.Output()
	noError(m.T, err)
	args, stdin, found := strings.Cut(string(called), "\n")
	if !found {
		return nil, nil
	}
	inUnit.stdin = strings.NewReader(stdin)
	return inUnit.start(ctx, m.command(strings.Fields(args)[1:]...)...)
}

func (m spotMachine) runSetting(key, target string) {
	m.Helper()
	if out, wait := m.startSetting(m.Context(), key, target); wait != nil && wait() != exitSuccess {
		m.Fatalf("%s has failed:\n%s", key, out)
	}
}

func (m spotMachine) shutDown(target string) { m.Helper(); m.runSetting("ExecStop", target) }
func (m spotMachine) boot()                  { m.Helper(); m.runSetting("ExecStart", "multi-user.target") }

// claim returns the ID of the only slot's active claim, or "".
func (m spotMachine) claim() string {
	m.Helper()
	slot, err := m.store.Slot(m.Context(), 0)
	noError(m.T, err)
	return slot.ActiveID()
}

// beginPowerOff returns while the drain waits for the pod shop/db. cut interrupts the leave, and finish lets the pod terminate.
func (m spotMachine) beginPowerOff() (cut, finish func()) {
	m.Helper()
	pod := &v1.Pod{Namespace: "shop", Name: "db", DeletionTimestamp: new(metav1.Now()), Spec: v1.PodSpec{NodeName: "burst-0"}}
	noError(m.T, m.api.Tracker().Add(pod))
	ctx, cancel := context.WithCancel(m.Context())
	m.Cleanup(cancel)
	out, wait := m.startSetting(ctx, "ExecStop", "poweroff.target")
	out.await(m.T, "Evicting pods: shop/db")
	cut = func() {
		cancel()
		wait()
	}
	finish = func() {
		_ = m.api.CoreV1().Pods("shop").Delete(ctx, "db", metav1.DeleteOptions{}) // a revocation has deleted it
		if wait() != exitSuccess {
			m.Fatalf("the leave has failed:\n%s", out)
		}
	}
	return cut, finish
}

func TestSpotMachineKeepsItsNodeOverAReboot(t *testing.T) {
	m := newSpotMachine(t)
	before := m.claim()
	for _, target := range []string{"reboot.target", "kexec.target", "soft-reboot.target"} {
		m.shutDown(target)
		m.boot()
		if after := m.claim(); after != before || after == "" {
			t.Fatalf("after %s, the claim is %q, want %q", target, after, before)
		}
	}
}

func TestSpotMachineJoinsAgainAfterItHasLeftAtAPowerOff(t *testing.T) {
	m := newSpotMachine(t)
	for _, target := range []string{"poweroff.target", "halt.target"} {
		m.shutDown(target)
		m.awaitClaimed(0)
		m.boot()
		m.awaitClaimed(1)
	}
}

func TestSpotMachineRecoversFromAPowerCutDuringItsLeave(t *testing.T) {
	m := newSpotMachine(t)
	before := m.claim()
	cut, _ := m.beginPowerOff()
	cut()
	m.boot()
	if after := m.claim(); after != before {
		t.Fatalf("the claim is %q, want the undrained %q", after, before)
	}

	noError(t, m.api.CoreV1().Pods("shop").Delete(t.Context(), "db", metav1.DeleteOptions{}))
	link, saved := m.path("var/lib/tombolo/link"), m.path("saved")
	_, finish := m.beginPowerOff()
	noError(t, os.CopyFS(saved, os.DirFS(link)))
	finish()
	noError(t, os.RemoveAll(link))
	noError(t, os.Rename(saved, link)) // the power has failed before the pool's last response
	m.boot()
	if after := m.claim(); after == "" || after == before {
		t.Errorf("the claim is %q, want a new one", after)
	}
}

func TestStoredTokenUndoesNoRemoval(t *testing.T) {
	for name, history := range map[string]func(spotMachine){
		"revoked, then a power cut": func(m spotMachine) { m.revokeOnlyHost() },
		"revoked, then a reboot": func(m spotMachine) {
			m.revokeOnlyHost()
			m.shutDown("reboot.target")
		},
		"revoked, then a power-off": func(m spotMachine) {
			m.revokeOnlyHost()
			m.shutDown("poweroff.target")
		},
		"revoked during the leave": func(m spotMachine) {
			_, finish := m.beginPowerOff()
			m.revokeOnlyHost()
			finish()
		},
		"revoked after an interrupted leave": func(m spotMachine) {
			cut, _ := m.beginPowerOff()
			cut()
			m.revokeOnlyHost()
		},
		"revoked after it has joined again, and has lost its certificate": func(m spotMachine) {
			m.shutDown("poweroff.target")
			m.boot()
			m.revokeOnlyHost()
			noError(m.T, os.Remove(m.path("var/lib/tombolo/link/host.pem")))
		},
		"removed by its operator after an interrupted leave": func(m spotMachine) {
			cut, _ := m.beginPowerOff()
			cut()
			m.want(exitSuccess, "Left the pool", m.command("leave", "--timeout=0s")...)
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newSpotMachine(t)
			history(m)
			m.boot()
			if claim := m.claim(); claim != "" {
				t.Fatalf("the host has joined again as %s", claim)
			}
			m.install() // a person can still add it
		})
	}
}
