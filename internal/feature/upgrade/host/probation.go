// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"encoding/json"
	"os"
	"time"
)

const probationVersion = 1

const (
	// probationTime is how long after its confirmation a binary is reverted if it crashes in a loop.
	probationTime = 24 * time.Hour
	// A crash loop is maxCrashes crashes without an uptime of stableTime between them. A kill counts too, because the binary may have
	// exhausted the memory, and stableTime keeps occasional kills from adding up.
	maxCrashes = 3
	stableTime = time.Hour
	// startTime is the uptime below which an exit with an error counts as a startup error, which is not blamed on the binary.
	startTime = time.Minute
)

// probation is the crash count of a newly installed binary, stored in probationFile. It applies only while that binary is installed.
type probation struct {
	Version int       `json:"version"`
	SHA256  string    `json:"sha256"`
	Attempt string    `json:"attempt,omitempty"`
	Until   time.Time `json:"until"`
	// Started is set at startup and cleared by a clean shutdown. If a new process finds it set, the last one crashed or lost power.
	Started time.Time `json:"started,omitzero"`
	Crashes int       `json:"crashes,omitempty"`
	// BootID is the kernel's boot ID at Started.
	BootID string `json:"bootID,omitempty"`
	// DefaultPolicy is set if the previous binary loads the default policy file.
	DefaultPolicy bool `json:"defaultPolicy,omitempty"`
}

// newProbation returns the initial crash record of a new binary that the node has just confirmed.
func newProbation(trial step, now time.Time) probation {
	return probation{
		Version:       probationVersion,
		SHA256:        trial.SHA256,
		Attempt:       trial.Attempt,
		Until:         now.Add(probationTime),
		DefaultPolicy: trial.DefaultPolicy,
	}
}

// started returns the record after a process start at now. It counts a crash if the previous process did not shut down cleanly.
func (p probation) started(now time.Time) probation {
	switch {
	case p.Started.IsZero():
	case now.Sub(p.Started) >= stableTime:
		p.Crashes = 1
	default:
		p.Crashes++
	}
	p.Started = now
	return p
}

// stopped returns the record after a clean shutdown at now. An uptime of stableTime resets the crash count.
func (p probation) stopped(now time.Time) probation {
	if !p.Started.IsZero() && now.Sub(p.Started) >= stableTime {
		p.Crashes = 0
	}
	p.Started = time.Time{}
	return p
}

func (p probation) crashLoop() bool { return p.Crashes >= maxCrashes }

// probation reads the crash record of a newly installed binary. It returns false if the file is missing or unreadable.
func (i installation) probation() (p probation, ok bool) {
	data, _ := os.ReadFile(i.path(probationFile))
	ok = json.Unmarshal(data, &p) == nil && p.Version == probationVersion
	return p, ok
}
