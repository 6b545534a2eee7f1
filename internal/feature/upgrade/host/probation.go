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
	// A crash loop is maxCrashes crashes without a run of stableTime between them. A kill counts too, because the binary may
	// have exhausted the memory, and stableTime keeps occasional ones from adding up.
	maxCrashes = 3
	stableTime = time.Hour
	// startTime is how long a process counts as starting.
	startTime = time.Minute
)

// probation is the content of probationFile. It applies only while the binary that it names is installed.
type probation struct {
	Version int       `json:"version"`
	SHA256  string    `json:"sha256"`
	Attempt string    `json:"attempt,omitempty"`
	Until   time.Time `json:"until"`
	// Started is set while the binary runs. A process that finds it set follows a crash or a power failure.
	Started time.Time `json:"started,omitzero"`
	Crashes int       `json:"crashes,omitempty"`
	// BootID is the kernel's boot ID at Started.
	BootID string `json:"bootID,omitempty"`
}

// newProbation returns the probation of the binary on trial.
func newProbation(trial step, now time.Time) probation {
	return probation{Version: probationVersion, SHA256: trial.SHA256, Attempt: trial.Attempt, Until: now.Add(probationTime)}
}

// started returns the record of a process that starts at now.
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

// stopped returns the record of a process that has stopped at now without a crash.
func (p probation) stopped(now time.Time) probation {
	if !p.Started.IsZero() && now.Sub(p.Started) >= stableTime {
		p.Crashes = 0
	}
	p.Started = time.Time{}
	return p
}

func (p probation) crashLoop() bool { return p.Crashes >= maxCrashes }

// probation returns false unless there is a readable record.
func (i installation) probation() (p probation, ok bool) {
	data, _ := os.ReadFile(i.path(probationFile))
	ok = json.Unmarshal(data, &p) == nil && p.Version == probationVersion
	return p, ok
}
