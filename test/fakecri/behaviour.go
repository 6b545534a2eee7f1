// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package fakecri

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// Selector chooses containers and calls. Empty fields match everything.
type Selector struct {
	UID       types.UID
	Container string // name
	ID        string // of the container or sandbox
	Image     string
}

func (s Selector) matches(t Selector) bool {
	return (s.UID == "" || s.UID == t.UID) && (s.Container == "" || s.Container == t.Container) &&
		(s.ID == "" || s.ID == t.ID) && (s.Image == "" || s.Image == t.Image)
}

// Behaviour describes how a container behaves. With the zero value it runs until it is stopped, then exits immediately with 143.
type Behaviour struct {
	// Exits makes the container exit on its own after ExitAfter, with ExitCode and ExitReason ("Completed" or "Error" if empty).
	Exits      bool
	ExitAfter  time.Duration
	ExitCode   int32
	ExitReason string
	// StartError makes StartContainer fail with this text; the container exits with code 128 and reason StartError.
	StartError string
	OnTERM     TERM
}

// TERM describes how a container handles the stop signal.
type TERM struct {
	// Ignore keeps the container running until it is killed.
	Ignore bool
	// Refused makes the runtime fail to send the signal, as containerd does when the image names an unknown signal.
	Refused bool
	// After is how long the container takes to exit.
	After time.Duration
	// ExitCode is 143 if nil.
	ExitCode *int32
}

type behaviourRule struct {
	selector Selector
	steps    []Behaviour
	used     int
}

// Behave sets the behaviour of the selected containers. Each new container uses the next step, and the last step repeats. If several
// rules match, the newest wins.
func (r *Runtime) Behave(s Selector, steps ...Behaviour) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.behaviours = append(r.behaviours, behaviourRule{selector: s, steps: steps})
}

// behaviour returns the next behaviour for a new container. The lock is held.
func (r *Runtime) behaviour(t Selector) Behaviour {
	for i := range slices.Backward(r.behaviours) {
		rule := &r.behaviours[i]
		if !rule.selector.matches(t) || len(rule.steps) == 0 {
			continue
		}
		step := rule.steps[min(rule.used, len(rule.steps)-1)]
		rule.used++
		return step
	}
	return Behaviour{}
}
