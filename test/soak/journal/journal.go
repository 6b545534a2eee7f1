// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package journal is the record that the soak test's containers keep of their own lives, in a directory that all hosts share. The checks
// therefore do not depend on what Tombolo reports.
//
// # Concurrency
//
// Any number of processes may use one directory at once.
package journal

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"
)

// A Kind is the type of an event.
type Kind string

// The kinds of events.
const (
	Start   Kind = "start"
	Overlap Kind = "overlap" // another container of the pod was running at the start
	PreStop Kind = "preStop"
	Term    Kind = "term" // the container received SIGTERM
	Exit    Kind = "exit" // the container ended by itself

	Served  Kind = "served"  // the Service Subject responded to Count requests
	Written Kind = "written" // the database acknowledged the key Subject
	Echoed  Kind = "echoed"  // Count bytes of a connection to Subject returned intact
	Corrupt Kind = "corrupt" // a connection to Subject returned other bytes

	Connected Kind = "connected" // the client opened its connection to Subject
	Broken    Kind = "broken"    // that connection ended
)

// CorruptFile is the name of a file in the directory. While it exists, servers corrupt their echo.
const CorruptFile = "corrupt"

// An Event is one line of the journal.
type Event struct {
	Time time.Time `json:"time"`
	Kind Kind      `json:"kind"`
	Pod  string    `json:"pod"`
	UID  string    `json:"uid"`
	Node string    `json:"node"`
	// Container distinguishes the pod's successive containers.
	Container string `json:"container"`
	Subject   string `json:"subject,omitempty"`
	Count     int64  `json:"count,omitempty"`
}

// A Dir is the directory of a journal.
type Dir string

func (d Dir) eventFile() string          { return filepath.Join(string(d), "events") }
func (d Dir) lockFile(uid string) string { return filepath.Join(string(d), uid+".lock") }

// Append adds an event.
func (d Dir) Append(e Event) error {
	line, err := json.Marshal(e)
	if err != nil {
		return err
	}
	file, err := os.OpenFile(d.eventFile(), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	_, err = file.Write(append(line, '\n'))
	return errors.Join(err, file.Close())
}

// Events returns all events, oldest first.
func (d Dir) Events() ([]Event, error) {
	data, err := os.ReadFile(d.eventFile())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var events []Event
	// The last line may still be incomplete.
	for line := range bytes.Lines(data[:bytes.LastIndexByte(data, '\n')+1]) {
		var e Event
		if err := json.Unmarshal(line, &e); err != nil {
			return nil, fmt.Errorf("reading %s: %w", d.eventFile(), err)
		}
		events = append(events, e)
	}
	return events, nil
}

// Lock marks a pod as running until the calling process exits. It returns false if another process has done so.
func (d Dir) Lock(uid string) (bool, error) {
	// A raw descriptor has no finalizer that would release the lock.
	fd, err := unix.Open(d.lockFile(uid), unix.O_CREAT|unix.O_RDWR|unix.O_CLOEXEC, 0o644)
	if err != nil {
		return false, err
	}
	err = unix.FcntlFlock(uintptr(fd), unix.F_OFD_SETLK, &unix.Flock_t{Type: unix.F_WRLCK})
	if errors.Is(err, unix.EAGAIN) {
		return false, unix.Close(fd)
	}
	return err == nil, err
}

// Running reports whether a process holds the pod's lock. It does not take the lock.
func (d Dir) Running(uid string) bool {
	file, err := os.Open(d.lockFile(uid))
	if err != nil {
		return false // the pod never ran
	}
	defer file.Close()
	lock := unix.Flock_t{Type: unix.F_WRLCK}
	return unix.FcntlFlock(file.Fd(), unix.F_OFD_GETLK, &lock) == nil && lock.Type != unix.F_UNLCK
}
