// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"
)

// stepVariable is the environment variable that passes the upgrade's state to the next process, as JSON. A process without it is the
// installed binary, and serves nodes.
const stepVariable = "TOMBOLO_UPGRADE_STEP"

const stepVersion = 1

// stopTimeout is how long a child process gets between SIGTERM and SIGKILL. It is below the unit's TimeoutStopSec.
const stopTimeout = 10 * time.Second

// A role is what a process does in an upgrade.
type role string

const (
	roleInstalled  role = ""
	roleCheck      role = "check"
	roleSupervisor role = "supervisor"
	roleTrial      role = "trial"
)

// A step is the state that one process of an upgrade passes to the next. All these processes have the same command-line arguments.
type step struct {
	Version int          `json:"version"`
	Role    role         `json:"role"`
	Binary  installation `json:"binary"`
	// SHA256 and Attempt identify the new binary and the upgrade attempt, as the node sent them in the upload's header.
	SHA256  string `json:"sha256"`
	Attempt string `json:"attempt,omitempty"`
	// DefaultPolicy is set if the binary that is being replaced loads the default policy file. An outdated host may not.
	DefaultPolicy bool `json:"defaultPolicy,omitempty"`
}

// currentStep reads this process's role in an upgrade from the environment. The result's Binary is empty if /proc is not mounted.
func currentStep() (s step, _ error) {
	text := os.Getenv(stepVariable)
	if text == "" {
		binary, _ := os.Executable()
		return step{Binary: installation(binary)}, nil
	}
	if json.Unmarshal([]byte(text), &s) != nil || s.Version != stepVersion {
		return s, fmt.Errorf("environment variable %s: unknown format: unset it, because only tombolo host may set it", stepVariable)
	}
	return s, nil
}

// environment returns the environment variables for the upgrade's next process, which has the role next.
func (s step) environment(next role) []string {
	env := slices.DeleteFunc(os.Environ(), func(entry string) bool { return strings.HasPrefix(entry, stepVariable+"=") })
	if next == roleInstalled {
		return env
	}
	s.Version, s.Role = stepVersion, next
	text, _ := json.Marshal(s) // cannot fail: s has only strings and a number
	return append(env, stepVariable+"="+string(text))
}

// command returns a child process that is terminated when ctx is done.
func (s step) command(ctx context.Context, binary string, next role) *exec.Cmd {
	cmd := exec.CommandContext(ctx, binary)
	cmd.Args, cmd.Env, cmd.WaitDelay = os.Args, s.environment(next), stopTimeout
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	return cmd
}

// exec replaces this process. It returns only after a failure.
func (s step) exec(binary string, next role) error {
	return fmt.Errorf("executing %s: %w", binary, syscall.Exec(binary, os.Args, s.environment(next))) //nolint:gosec // this program
}
