// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testbed

import (
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"syscall"
)

// stateFile is the file that marks a state directory.
const stateFile = "testbed.json"

// state is the data that another process needs to use or remove a testbed. It is written to disk before the resources that it names are
// created.
type state struct {
	// ID marks everything that the testbed creates.
	ID string `json:"id"`
	// Owner is the process that created the testbed.
	Owner recorded `json:"owner,omitzero"`
	// Block is the address block; zero until it was chosen.
	Block netip.Prefix `json:"block,omitzero"`
	// Server is the URL of the API server; empty until its port was chosen.
	Server string `json:"server,omitempty"`
	// Bin is the directory of the binaries.
	Bin       string      `json:"bin"`
	Hosts     []hostState `json:"hosts,omitempty"`
	Processes []recorded  `json:"processes,omitempty"`
}

// inUse reports whether the testbed's owner or its etcd is running. A detached testbed outlives its owner, and the etcd of a kubeadm
// cluster is a pod, which is not recorded.
func (s state) inUse() bool {
	return s.Owner.alive() || slices.ContainsFunc(s.Processes, isRunningEtcd)
}

func isRunningEtcd(p recorded) bool { return p.Name == "etcd" && p.alive() }

type hostState struct {
	Name  string `json:"name"`
	Index uint32 `json:"index"` // 1 is the first; decides the addresses
	PID   int    `json:"pid"`   // of the process that holds the namespaces; 0 before it was started
}

// idPattern matches the results of newID.
var idPattern = regexp.MustCompile(`^[0-9a-f]{6}$`)

func newID() string {
	var b [3]byte
	rand.Read(b[:]) // never fails
	return hex.EncodeToString(b[:])
}

// store holds the state of one directory. It is safe for concurrent use.
type store struct {
	dir string

	mu    sync.Mutex
	state state
}

// createStore initializes a state directory. It returns an error if the directory is one already.
func createStore(dir string, s state) (*store, error) {
	if _, err := os.Stat(filepath.Join(dir, stateFile)); err == nil {
		return nil, fmt.Errorf("state directory %s holds a testbed already: stop or clean it first", dir)
	}
	st := &store{dir: dir, state: s}
	return st, st.update(func(*state) {})
}

// openStore reads the state of a directory. The error wraps os.ErrNotExist if it is not a state directory.
func openStore(dir string) (*store, error) {
	data, err := os.ReadFile(filepath.Join(dir, stateFile))
	if err != nil {
		return nil, fmt.Errorf("opening testbed: %w", err)
	}
	if info, err := os.Stat(filepath.Join(dir, stateFile)); err != nil || int(info.Sys().(*syscall.Stat_t).Uid) != os.Geteuid() {
		return nil, fmt.Errorf("opening testbed: %s belongs to another user", filepath.Join(dir, stateFile))
	}
	st := &store{dir: dir}
	if err := json.Unmarshal(data, &st.state); err != nil {
		return nil, fmt.Errorf("opening testbed: %s: %w", stateFile, err)
	}
	// This ID selects what is killed and removed as root.
	if !idPattern.MatchString(st.state.ID) {
		return nil, fmt.Errorf("opening testbed: %s has no good id", filepath.Join(dir, stateFile))
	}
	return st, nil
}

func (st *store) get() state {
	st.mu.Lock()
	defer st.mu.Unlock()
	s := st.state
	s.Hosts = slices.Clone(s.Hosts)
	s.Processes = slices.Clone(s.Processes)
	return s
}

// update changes the state and returns once the change is on disk.
func (st *store) update(change func(*state)) error {
	st.mu.Lock()
	defer st.mu.Unlock()
	change(&st.state)
	data, err := json.MarshalIndent(st.state, "", "  ")
	if err != nil {
		return fmt.Errorf("recording testbed state: %w", err)
	}
	name := filepath.Join(st.dir, stateFile)
	if err := os.WriteFile(name+".new", data, 0o600); err != nil {
		return fmt.Errorf("recording testbed state: %w", err)
	}
	if err := os.Rename(name+".new", name); err != nil {
		return fmt.Errorf("recording testbed state: %w", err)
	}
	return nil
}

func (st *store) addProcess(p recorded) error {
	return st.update(func(s *state) { s.Processes = append(s.Processes, p) })
}

func (st *store) removeProcess(p recorded) error {
	return st.update(func(s *state) {
		s.Processes = slices.DeleteFunc(s.Processes, func(q recorded) bool { return q == p })
	})
}

// runningProcess returns the record of the running process with this name.
func (st *store) runningProcess(name string) (recorded, error) {
	for _, p := range st.get().Processes {
		if p.Name == name && p.alive() {
			return p, nil
		}
	}
	return recorded{}, fmt.Errorf("%s is not running", name)
}

func isNotState(err error) bool { return errors.Is(err, os.ErrNotExist) }
