// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package watchdog

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/util/uuid"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/network/host/cni"
)

// LabelTestSandbox marks a test sandbox. Its value is the host's root directory, because several hosts can share a containerd.
const LabelTestSandbox = "tombolo.dev/test-sandbox"

// exitTimeout is how long the test continues after the Watchdog was closed, so that it usually leaves no sandbox behind.
const exitTimeout = 2 * time.Second

// errInconclusive means that the test says nothing about the machine, for example because containerd was restarting.
var errInconclusive = errors.New("the test sandbox has no result")

// runSandbox runs and removes the test sandbox, and returns why it did not start.
func (t *tester) runSandbox(closing context.Context) error {
	ctx, cancel := context.WithCancel(context.WithoutCancel(closing))
	defer cancel()
	defer context.AfterFunc(closing, func() {
		select {
		case <-ctx.Done():
		case <-t.opts.Clock.After(exitTimeout):
			cancel()
		}
	})()
	facts, factsErr := t.opts.Facts.Facts(ctx)
	config, configErr := t.runtime.CNIConfig(ctx)
	if factsErr != nil || configErr != nil {
		return errInconclusive
	}
	if facts.CgroupDriver == "" { // the runtime is not a containerd with runc, so a valid cgroup parent is unknown
		return nil
	}
	network, _ := cni.Inspect(config) // the node reports an unreadable configuration
	err := t.runOnlySandbox(ctx, sandboxConfig(t.opts.RootDir, facts.CgroupDriver, network.Standard))
	if err == nil {
		return nil
	}
	if _, downErr := t.runtime.Version(ctx); downErr != nil {
		return errInconclusive
	}
	return err
}

// runOnlySandbox starts no sandbox while an earlier one exists. containerd keeps a failed sandbox whose network it cannot tear down, so
// each test would otherwise leak a network namespace.
func (t *tester) runOnlySandbox(ctx context.Context, config *runtimeapi.PodSandboxConfig) error {
	if err := t.removeSandboxes(ctx); err != nil {
		return fmt.Errorf("the previous one cannot be removed: %w", err)
	}
	_, err := t.runtime.RunSandbox(ctx, config, "")
	if removeErr := t.removeSandboxes(ctx); removeErr != nil {
		t.opts.Logger.Debug("Failed to remove the test sandbox", "error", removeErr)
	}
	return err
}

// removeSandboxes also removes the test sandboxes of a process that was killed.
func (t *tester) removeSandboxes(ctx context.Context) error {
	sandboxes, err := t.runtime.SelectSandboxes(ctx, map[string]string{LabelTestSandbox: t.opts.RootDir})
	if err != nil {
		return err
	}
	for _, sandbox := range sandboxes {
		if err := t.runtime.StopSandbox(ctx, sandbox.GetId()); err != nil {
			return fmt.Errorf("stopping sandbox %s: %w", sandbox.GetId(), err)
		}
		if err := t.runtime.RemoveSandbox(ctx, sandbox.GetId()); err != nil {
			return fmt.Errorf("removing sandbox %s: %w", sandbox.GetId(), err)
		}
	}
	return nil
}

// sandboxConfig returns a sandbox that no engine takes for a pod, because it lacks the identity labels.
func sandboxConfig(rootDir, cgroupDriver string, podNetwork bool) *runtimeapi.PodSandboxConfig {
	// Both parents exist on every machine, so the sandbox leaves no cgroup behind.
	cgroupParent := "/"
	if cgroupDriver == "systemd" {
		cgroupParent = "system.slice"
	}
	network := runtimeapi.NamespaceMode_NODE
	if podNetwork {
		network = runtimeapi.NamespaceMode_POD
	}
	return &runtimeapi.PodSandboxConfig{
		Metadata: &runtimeapi.PodSandboxMetadata{Name: "test-sandbox", Namespace: "tombolo", Uid: string(uuid.NewUUID())},
		Labels:   map[string]string{LabelTestSandbox: rootDir},
		// Without a DNS configuration, containerd would need the host's /etc/resolv.conf, which pods do not.
		DnsConfig: &runtimeapi.DNSConfig{Options: []string{"ndots:1"}},
		Linux: &runtimeapi.LinuxPodSandboxConfig{
			CgroupParent: cgroupParent,
			SecurityContext: &runtimeapi.LinuxSandboxSecurityContext{
				NamespaceOptions: &runtimeapi.NamespaceOption{Network: network},
				Seccomp:          &runtimeapi.SecurityProfile{ProfileType: runtimeapi.SecurityProfile_RuntimeDefault},
			},
		},
	}
}
