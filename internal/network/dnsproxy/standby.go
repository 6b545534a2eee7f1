// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package dnsproxy

import (
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"os/exec"
	"syscall"

	"golang.org/x/sys/unix"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/network/router"
	"github.com/tombolo-dev/tombolo/internal/network/tunnel"
)

// StandbyName is argv[0] of the standby process.
const StandbyName = "tombolo-dns"

const (
	zoneFile = router.RunDir + "/dns.json"
	// lockFile is locked by the running standby. The lock identifies the process, so a reused PID is never signaled.
	lockFile = router.RunDir + "/dns.lock"
)

// SaveZone stores the zone for the standby.
func SaveZone(zone *Zone) error { return router.WriteState(zoneFile, zone) }

// StartStandby starts program as the standby unless one is running. The standby outlives this process.
func StartStandby(program string) error {
	if pid, err := standbyPID(); pid != 0 || err != nil {
		return err
	}
	cmd := &exec.Cmd{Path: program, Args: []string{StandbyName}, Env: []string{}, Dir: "/", SysProcAttr: &syscall.SysProcAttr{Setsid: true}}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("starting %s: %w", StandbyName, err)
	}
	go cmd.Wait() //nolint:errcheck // only reaps the process
	return nil
}

// RestartStandby replaces the standby with one that runs program.
func RestartStandby(program string) error {
	if err := killStandby(); err != nil {
		return err
	}
	return StartStandby(program)
}

// StopStandby kills the standby, if there is one, and removes its files.
func StopStandby() error { return errors.Join(os.RemoveAll(zoneFile), killStandby()) }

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
	return os.RemoveAll(lockFile) // the next standby need not wait for this one to exit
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

// RunStandby is the standby's main function. It returns only if another standby runs or the router is gone.
func RunStandby() error {
	_ = os.WriteFile("/proc/self/comm", []byte(StandbyName), 0) // for ps
	file, err := os.OpenFile(lockFile, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	defer file.Close()
	if err := unix.FcntlFlock(file.Fd(), unix.F_SETLK, &unix.Flock_t{Type: unix.F_WRLCK}); err != nil {
		return fmt.Errorf("locking %s: %w", lockFile, err)
	}
	if _, err := os.Stat(zoneFile); err != nil { // StopStandby ran while this process was starting
		return errors.Join(err, os.Remove(lockFile))
	}
	namespace, err := router.Open()
	if err != nil {
		return err
	}
	addresses := []netip.Addr{netip.IPv4Unspecified()}
	if router.SupportsIPv6() {
		addresses = append(addresses, netip.IPv6Unspecified())
	}
	server, err := Listen(namespace, addresses, NewResolver(Options{
		Session: func() *tunnel.Session { return nil }, Count: func(tunnel.DNSResult) {}, HostServers: HostServers, Clock: clock.RealClock{},
		Zone: func() *Zone {
			zone, _ := router.ReadState[Zone](zoneFile) // without it, the host's resolver gets every query
			return &zone
		},
	}))
	if err != nil {
		return err
	}
	server.running.Wait()
	return nil
}
