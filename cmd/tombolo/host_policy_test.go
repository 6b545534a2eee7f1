// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/containerd/errdefs"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	upgradepb "github.com/tombolo-dev/tombolo/internal/feature/upgrade/pb"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
)

const (
	defaultPolicy = "etc/tombolo/policy.yaml"
	strictPolicy  = "apiVersion: tombolo.dev/v1alpha1\nkind: HostPolicy\nallow: {}\n"
)

func (m *machine) write(t *testing.T, path, content string) string {
	t.Helper()
	path = filepath.Join(m.dir, path)
	noError(t, os.MkdirAll(filepath.Dir(path), 0o755))
	noError(t, os.WriteFile(path, []byte(content), 0o644))
	return path
}

func (m *machine) statusText(t *testing.T) string {
	t.Helper()
	_, out := m.runToEnd(t, []string{"host", "status", "--containerd", m.socket, "--root", filepath.Join(m.dir, "root")})
	return strings.Join(strings.Fields(out), " ")
}

func TestHostLoadsTheDefaultPolicy(t *testing.T) {
	m := newMachine(t)
	log, stop := m.start(t)
	log.await(t, servingAddress)
	file := m.write(t, defaultPolicy, strictPolicy)
	wantContains(t, m.statusText(t), true, "has not loaded "+file)
	stop()

	log, stop = m.start(t)
	images := runtimeapi.NewImageServiceClient(m.connect(t, log.await(t, servingAddress)).CRI)
	_, err := images.RemoveImage(t.Context(), &runtimeapi.RemoveImageRequest{})
	if !errdefs.IsPermissionDenied(grpcutil.ToNative(t.Context(), err)) {
		t.Errorf("a request that every policy denies returned %v", err)
	}
	wantContains(t, m.statusText(t), true, "Policy: "+file)
	stop()

	m.write(t, defaultPolicy, "allow: everything")
	wantContains(t, m.statusText(t), true, "Warning: The host process cannot start")
	chosen := m.write(t, "chosen.yaml", strictPolicy)
	log, _ = m.start(t, "--policy", chosen)
	log.await(t, servingAddress)
	wantContains(t, m.statusText(t), true, "Policy: "+chosen)
	wantContains(t, m.statusText(t), false, file)
}

func TestUnusableDefaultPolicyStopsTheHost(t *testing.T) {
	for name, create := range map[string]func(path string) error{
		"empty":            func(path string) error { return os.WriteFile(path, nil, 0o644) },
		"invalid":          func(path string) error { return os.WriteFile(path, []byte(strictPolicy+"deny: {}\n"), 0o644) },
		"a directory":      func(path string) error { return os.Mkdir(path, 0o755) },
		"a broken symlink": func(path string) error { return os.Symlink("missing", path) },
		"behind a broken symlink": func(path string) error {
			return errors.Join(os.Remove(filepath.Dir(path)), os.Symlink("unmounted", filepath.Dir(path)))
		},
	} {
		m := newMachine(t)
		file := filepath.Join(m.dir, defaultPolicy)
		noError(t, os.MkdirAll(filepath.Dir(file), 0o755))
		noError(t, create(file))
		paths := []string{"--containerd", m.socket, "--root", filepath.Join(m.dir, "root"), "--pod-logs-dir", filepath.Join(m.dir, "logs")}
		for _, args := range [][]string{m.args(), append([]string{"host", "stop-pods"}, paths...)} {
			if code, out := m.runToEnd(t, args); code != exitFailure || !strings.Contains(out, file) {
				t.Fatalf("%s: %s: exit %d: %s", name, args[1], code, out)
			}
		}
	}
}

func TestUpgradeThatWouldActivateThePolicyIsDeclined(t *testing.T) {
	const (
		fromOutdated = `{"version": 1, "role": "check"}`
		fromThis     = `{"version": 1, "role": "check", "defaultPolicy": true}`
	)
	m := newMachine(t)
	check := func(step string, declines bool, flags ...string) {
		t.Helper()
		t.Setenv("TOMBOLO_UPGRADE_STEP", step)
		code, out := m.runToEnd(t, m.args(flags...))
		explained := strings.Contains(out, declined) && strings.Contains(out, defaultPolicy)
		if (code != exitSuccess) != declines || explained != declines {
			t.Errorf("exit %d: %s", code, out)
		}
	}
	check(fromOutdated, false)
	file := m.write(t, defaultPolicy, strictPolicy)
	check(fromOutdated, true)
	check(fromOutdated, false, "--policy", file)
	check(fromThis, false)
	m.write(t, defaultPolicy, "allow: everything")
	check(fromOutdated, true)
}

// upgradeDenial starts a host process with the stored settings, as the unit does, and returns a function that requests why it denies
// upgrades.
func (m *machine) upgradeDenial(t *testing.T, stored string, flags ...string) func() string {
	t.Helper()
	m.write(t, "etc/tombolo/joined.env", stored)
	m.env = map[string]string{}
	if strings.Contains(stored, allowsUpgrades) {
		m.env["TOMBOLO_ALLOW_UPGRADES"] = "true"
	}
	log, _ := m.start(t, flags...)
	client := upgradepb.NewUpgradeServiceClient(m.connect(t, log.await(t, servingAddress)).Extensions)
	return func() string {
		state, err := client.GetState(t.Context(), &upgradepb.GetStateRequest{})
		noError(t, err)
		if !state.GetAllowed() {
			upload, err := client.Upload(t.Context())
			noError(t, err)
			if _, err := upload.CloseAndRecv(); !errdefs.IsPermissionDenied(grpcutil.ToNative(t.Context(), err)) {
				t.Errorf("an upload returned %v", err)
			}
		}
		return state.GetDeniedReason()
	}
}

func TestOnlyTheOwnerAllowsUpgradesUnderAPolicy(t *testing.T) {
	install := func(lines ...[]string) (stored string) {
		m := newBareMachine(t)
		m.withDocker()
		for _, appended := range lines {
			_, stored = m.runEdgeLine(appended...)
		}
		return stored
	}
	flag := []string{"--allow-upgrades"}
	byDefaults := install(nil)
	chosen := []string{"--policy", (&machine{dir: t.TempDir()}).write(t, "policy.yaml", strictPolicy)}
	for name, c := range map[string]struct {
		stored, environment string
		flags               []string
		allowed             bool
	}{
		"edge defaults":                      {stored: byDefaults},
		"edge defaults twice":                {stored: install(nil, nil)},
		"edge defaults and --policy":         {stored: byDefaults, flags: chosen},
		"the installer's flag":               {stored: install(flag), allowed: true},
		"the installer's flag later":         {stored: install(nil, flag, nil), allowed: true},
		"edge defaults and the host's flag":  {stored: byDefaults, flags: flag, allowed: true},
		"edge defaults and the owner's file": {stored: byDefaults, environment: allowsUpgrades, allowed: true},
		"release 0.10":                       {stored: allowsUpgrades},
		"release 0.10 and --policy":          {stored: allowsUpgrades, flags: chosen, allowed: true},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMachine(t)
			m.write(t, defaultPolicy, strictPolicy)
			m.write(t, "etc/tombolo/environment", c.environment)
			denial := m.upgradeDenial(t, c.stored, c.flags...)()
			if (denial == "") != c.allowed || strings.Contains(denial, "--allow-upgrades") == c.allowed {
				t.Errorf("the denial is %q", denial)
			}
		})
	}

	m := newMachine(t)
	denial := m.upgradeDenial(t, byDefaults)
	if got := denial(); got != "" {
		t.Errorf("without a policy, the denial is %q", got)
	}
	m.write(t, defaultPolicy, strictPolicy)
	wantContains(t, denial(), true, defaultPolicy, "restart")
}

func TestEdgeDefaultsAllowNoUpgradesOnAMachineWithAPolicy(t *testing.T) {
	m := newBareMachine(t)
	m.withDocker()
	m.write(defaultPolicy, strictPolicy)
	out, stored := m.runEdgeLine()
	wantContains(t, stored, false, "TOMBOLO_ALLOW_UPGRADES")
	wantContains(t, stored, true, offlineForAMonth)
	wantContains(t, out, true, "has a host policy")
	_, stored = m.runEdgeLine("--allow-upgrades")
	wantContains(t, stored, true, allowsUpgrades)
}
