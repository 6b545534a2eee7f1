// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package dnsproxy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net/netip"
	"os"
	"os/exec"
	"strconv"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/miekg/dns"
	"golang.org/x/sys/unix"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/feature/network/host/dnsproxy/dormant"
	"github.com/tombolo-dev/tombolo/internal/feature/network/router"
	"github.com/tombolo-dev/tombolo/internal/feature/network/tunnel"
	"github.com/tombolo-dev/tombolo/internal/util/idlemem"
)

// StandbyName is argv[0] of the standby process.
const StandbyName = dormant.Name

const (
	// outdatedFile marks the running standby for replacement.
	outdatedFile = router.RunDir + "/dns.outdated"
	// lockFile is locked by the running standby. The lock identifies the process, so a reused PID is never signaled.
	lockFile = router.RunDir + "/dns.lock"
	// lockTimeout is how long a new standby may take to lock that file.
	lockTimeout = 30 * time.Second
)

// StartStandby starts program as the standby unless one is running that RestartStandby has not marked. The standby outlives this
// process, and is dormant until its first query.
func StartStandby(program string) error {
	if _, err := os.Stat(outdatedFile); err == nil {
		if err := killStandby(); err != nil {
			return err
		}
	}
	if pid, err := standbyPID(); pid != 0 || err != nil {
		return err
	}
	sockets, err := bindWildcards()
	if err == nil {
		defer sockets.close()
		err = spawnStandby(program, sockets)
	}
	if err != nil {
		return fmt.Errorf("starting %s: %w", StandbyName, err)
	}
	return nil
}

func bindWildcards() (*sockets, error) {
	namespace, err := router.Open()
	if err != nil {
		return nil, err
	}
	defer namespace.Close()
	addresses := []netip.Addr{netip.IPv4Unspecified()}
	if router.SupportsIPv6() {
		addresses = append(addresses, netip.IPv6Unspecified())
	}
	return bind(namespace, addresses)
}

// spawnStandby returns once the new process holds the lock, so that StopStandby finds it.
func spawnStandby(program string, sockets *sockets) error {
	ready, readyEnd, err := os.Pipe()
	if err != nil {
		return err
	}
	defer ready.Close()
	files, filesErr := sockets.files()
	lock, lockErr := os.OpenFile(lockFile, os.O_RDWR|os.O_CREATE, 0o600)
	cmd := &exec.Cmd{
		Path: program, Args: []string{StandbyName}, Env: []string{dormant.SocketsVariable + "=" + strconv.Itoa(len(files))}, Dir: "/",
		ExtraFiles: append([]*os.File{lock, readyEnd}, files...), SysProcAttr: &syscall.SysProcAttr{Setsid: true},
	}
	err = errors.Join(filesErr, lockErr)
	if err == nil {
		err = cmd.Start()
	}
	for _, file := range cmd.ExtraFiles {
		_ = file.Close()
	}
	if err != nil {
		return err
	}
	go cmd.Wait() //nolint:errcheck // only reaps the process
	ctx, cancel := context.WithTimeout(context.Background(), lockTimeout)
	defer cancel()
	defer context.AfterFunc(ctx, func() { _ = ready.Close() })()
	if _, err := ready.Read(make([]byte, 1)); err != nil {
		return fmt.Errorf("waiting for it to lock %s: %w", lockFile, cmp.Or(ctx.Err(), err))
	}
	return nil
}

// RestartStandby starts program as the standby, or marks a running standby, which the next StartStandby then replaces. That standby
// may still hold queries, and a pod's resolver repeats a lost query only after five seconds.
func RestartStandby(program string) error {
	if pid, _ := standbyPID(); pid != 0 { // StartStandby reports the error
		return os.WriteFile(outdatedFile, nil, 0o600)
	}
	return StartStandby(program)
}

// StopStandby kills the standby, if there is one, and removes its files.
func StopStandby() error {
	return errors.Join(os.RemoveAll(zoneFile), os.RemoveAll(cacheFile), killStandby())
}

func killStandby() error {
	pid, err := standbyPID()
	if pid > 0 {
		if err = unix.Kill(pid, unix.SIGKILL); errors.Is(err, unix.ESRCH) {
			err = nil
		}
	}
	if err != nil {
		return fmt.Errorf("stopping %s: %w", StandbyName, err)
	}
	return errors.Join(os.RemoveAll(outdatedFile), os.RemoveAll(lockFile)) // the next standby need not wait for this one to exit
}

// standbyPID returns the PID of the running standby, or zero.
func standbyPID() (int, error) {
	file, err := os.Open(lockFile)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	} else if err != nil {
		return 0, err
	}
	defer file.Close()
	lock := unix.Flock_t{Type: unix.F_WRLCK}
	if err := unix.FcntlFlock(file.Fd(), unix.F_GETLK, &lock); err != nil || lock.Type == unix.F_UNLCK {
		return 0, err
	}
	return int(lock.Pid), nil
}

// RunStandby is the standby's main function, which runs once package dormant has seen a query. It returns only if its sockets fail.
func RunStandby() error {
	sockets, err := inherit(dormant.FirstSocketFD, dormant.Sockets())
	if err != nil {
		return err
	}
	var zone atomic.Pointer[Zone]
	zone.Store(&Zone{}) // without the file, the host's resolver gets every query
	resolver := NewResolver(Options{
		Session: func() *tunnel.Session { return nil }, Count: func(tunnel.DNSResult) {}, HostServers: HostServers, Zone: zone.Load, Clock: clock.RealClock{},
	})
	zones, answers := &fileWatch{path: zoneFile}, &fileWatch{path: cacheFile}
	server := sockets.serve(dns.HandlerFunc(func(w dns.ResponseWriter, query *dns.Msg) {
		zones.ifChanged(func(path string) {
			if stored, err := router.ReadState[Zone](path); err == nil {
				zone.Store(&stored)
			}
		})
		answers.ifChanged(resolver.cache.load)
		resolver.ServeDNS(w, query)
	}))
	defer idlemem.Start(clock.RealClock{}, slog.New(slog.DiscardHandler))()
	server.running.Wait()
	return nil
}
