// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"time"
)

// A target runs pods of one container that does nothing. Its methods are called one at a time.
type target interface {
	name() string
	// start creates the named pods concurrently and returns, unordered, how long each took to be seen ready.
	start(ctx context.Context, names []string) ([]time.Duration, error)
	// remove deletes pods concurrently and returns, unordered, how long each deletion took.
	remove(ctx context.Context, names []string) ([]time.Duration, error)
	// crash kills the container of a pod and returns how long it took to be seen running again, or errNotApplicable if the target does not restart
	// containers.
	crash(ctx context.Context, name string) (time.Duration, error)
	// usage returns the cumulative usage of the node's processes, or errNotApplicable if there are none.
	usage() (usage, error)
}

// errNotApplicable means that a measurement does not apply to a target.
var errNotApplicable = errors.New("there is no such thing to measure")

// usage is the resource usage of a set of processes.
type usage struct {
	cpu    time.Duration
	rss    int64 // in bytes; a page that two processes share counts twice
	pss    int64 // in bytes, including child processes such as the connection holder
	writes int   // requests that change something in the API, without those for events
	events int   // requests for events
}
