// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package router

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
)

// ReservedFile is a file in the root directory that maps pod UIDs to address offsets while the host has peers. A pod then keeps its
// address across a reboot, because the Services and NetworkPolicies of an offline peer still refer to it.
const ReservedFile = "site-addresses"

// ReserveAddresses starts or stops keeping the pods' addresses.
func (r *Router) ReserveAddresses(enabled bool) error {
	if !enabled {
		return os.RemoveAll(filepath.Join(r.config.RootDir, ReservedFile))
	}
	unlock, err := lock()
	if err != nil {
		return err
	}
	defer unlock()
	reserved, _ := r.reservations()
	return r.reserve(reserved)
}

// reservations returns the offsets of the pods that still have a directory, and whether addresses are kept. A damaged file has none.
func (r *Router) reservations() (offsets map[string]int, enabled bool) {
	stored, err := ReadState[map[string]int](filepath.Join(r.config.RootDir, ReservedFile))
	maps.DeleteFunc(stored, func(uid string, _ int) bool {
		_, err := os.Lstat(filepath.Join(r.config.RootDir, "pods", uid))
		return err != nil
	})
	return stored, !errors.Is(err, fs.ErrNotExist)
}

// reserve adds the attached pods to the reservations, and stores them if they differ from the file. The caller holds the lock.
func (r *Router) reserve(reserved map[string]int) error {
	records, err := podRecords()
	if err != nil {
		return err
	}
	next := map[string]int{}
	maps.Copy(next, reserved)
	for _, record := range records {
		if state, err := ReadState[podState](record.path()); err == nil && state.UID != "" {
			next[state.UID] = record.offset
		}
	}
	path := filepath.Join(r.config.RootDir, ReservedFile)
	if stored, err := ReadState[map[string]int](path); err == nil && maps.Equal(stored, next) {
		return nil
	}
	return WriteState(path, next)
}
