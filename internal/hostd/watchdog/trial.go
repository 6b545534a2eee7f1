// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package watchdog

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/tombolo-dev/tombolo/internal/cri"
	hostservice "github.com/tombolo-dev/tombolo/internal/hostd/service"
	"github.com/tombolo-dev/tombolo/internal/util/dependent"
)

const (
	// trialParent is in memory, so a trial that fails every minute does not wear the disk.
	trialParent     = "/run"
	trialPattern    = "tombolo-trial-*"
	trialPollPeriod = 200 * time.Millisecond
)

// runTrial runs a containerd in a temporary directory until it serves CRI, and returns why it does not.
func runTrial(ctx context.Context, binary, config string) error {
	removeEarlierTrials()
	dir, err := os.MkdirTemp(trialParent, trialPattern)
	if err != nil {
		return fmt.Errorf("creating a directory for a trial: %w", err)
	}
	defer os.RemoveAll(dir)
	files := newTrialFiles(dir)
	copied, err := files.copyConfig(config)
	if err != nil {
		return fmt.Errorf("copying the configuration for a trial: %w", err)
	}

	ctx, stop := context.WithCancel(ctx)
	defer stop()
	cmd := exec.CommandContext(ctx, binary, //nolint:gosec // the binary is the containerd that this user runs
		"--config", copied, "--address", files.socket, "--root", filepath.Join(dir, "root"), "--state", filepath.Join(dir, "state"))
	cmd.Env = []string{"PATH=" + strings.Join(hostservice.BinDirs(), ":")}
	var log bytes.Buffer
	cmd.Stderr = &log
	cmd.WaitDelay = time.Second
	exited := make(chan error, 1)
	go func() {
		defer stop()
		exited <- dependent.Run(cmd)
	}()
	err = awaitCRI(ctx, files.socket)
	stop()
	exitErr := <-exited
	if err == nil {
		return nil
	}
	cause := criErrorInLog(log.String())
	switch {
	case cause != "":
	case errdefs.IsNotImplemented(err):
		cause = "its CRI plugin is not loaded, so check disabled_plugins"
	default:
		cause = fmt.Sprintf("%v: %s", exitErr, lastLine(log.String()))
	}
	return fmt.Errorf("the new binary did not serve CRI in a trial: %s", cause)
}

// removeEarlierTrials removes the directories that a killed process has left, because they may contain registry credentials.
func removeEarlierTrials() {
	dirs, _ := filepath.Glob(filepath.Join(trialParent, trialPattern)) // the pattern is valid
	for _, dir := range dirs {
		_ = os.RemoveAll(dir) // a leftover does not affect the next trial
	}
}

// awaitCRI waits until the CRI plugin has initialized. It fails early if containerd runs without that plugin.
func awaitCRI(ctx context.Context, socket string) error {
	conn, err := grpc.NewClient("unix://"+socket, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return err
	}
	defer conn.Close()
	client := cri.NewClient(conn, cri.ClientOptions{})
	return wait.PollUntilContextCancel(ctx, trialPollPeriod, false, func(ctx context.Context) (bool, error) {
		_, err := client.Version(ctx)
		if errdefs.IsNotImplemented(err) {
			return false, err
		}
		return err == nil, nil
	})
}

// criErrorInLog returns why containerd has failed to load its CRI plugin, or "".
func criErrorInLog(log string) string {
	for line := range strings.Lines(log) {
		_, cause, found := strings.Cut(line, " error=")
		if found && strings.Contains(line, "failed to load plugin") && strings.Contains(line, criPlugin) {
			return strings.TrimSpace(cause)
		}
	}
	return ""
}
