// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"bufio"
	"io"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/godbus/dbus/v5"
	"github.com/godbus/dbus/v5/prop"
	"golang.org/x/sys/unix"
)

// privateBus starts a dbus-daemon for one test, and returns its address and a function that stops it.
func privateBus(t *testing.T) (address string, stop func()) {
	if _, err := exec.LookPath("dbus-daemon"); err != nil {
		t.Skip("dbus-daemon is not installed")
	}
	dir := t.TempDir()
	config := filepath.Join(dir, "bus.conf")
	check(t, os.WriteFile(config, []byte(`<busconfig><listen>unix:path=`+dir+`/s</listen><auth>EXTERNAL</auth>
<policy context="default"><allow send_destination="*"/><allow receive_sender="*"/><allow own="*"/></policy></busconfig>`), 0o600))
	daemon := exec.Command("dbus-daemon", "--nofork", "--print-address", "--config-file", config)
	out, err := daemon.StdoutPipe()
	check(t, err)
	check(t, daemon.Start())
	stop = func() { _, _ = daemon.Process.Kill(), daemon.Wait() }
	t.Cleanup(stop)
	address, err = bufio.NewReader(out).ReadString('\n')
	check(t, err)
	return strings.TrimSpace(address), stop
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestLogindOverDBus(t *testing.T) {
	address, stopBus := privateBus(t)
	conn, err := dbus.Dial(address)
	check(t, err)
	logind, err := subscribe(t.Context(), conn)
	check(t, err)
	defer logind.Close()
	if _, _, err := logind.State(t.Context()); err == nil || !strings.Contains(err.Error(), logindName) {
		t.Errorf("without logind: %v", err)
	}

	server, err := dbus.Connect(address)
	check(t, err)
	defer server.Close()
	released, held, err := os.Pipe() // like logind, the test sees the release as the end of a pipe
	check(t, err)
	defer released.Close()
	requests := make(chan string, 1)
	check(t, server.ExportMethodTable(map[string]any{"Inhibit": func(what, _, _, mode string) (dbus.UnixFD, *dbus.Error) {
		defer func() { requests <- what + " " + mode }()
		return dbus.UnixFD(held.Fd()), nil
	}}, logindPath, logindInterface))
	props, err := prop.Export(server, logindPath, prop.Map{logindInterface: {
		"PreparingForShutdown": {Value: false}, "InhibitDelayMaxUSec": {Value: uint64(5_000_000)},
	}})
	check(t, err)
	_, err = server.RequestName(logindName, 0)
	check(t, err)

	if shuttingDown, delay, err := logind.State(t.Context()); shuttingDown || delay != 5*time.Second || err != nil {
		t.Errorf("State() = %t, %s, %v", shuttingDown, delay, err)
	}
	lock, err := logind.Inhibit(t.Context())
	check(t, err)
	if request := <-requests; request != "shutdown delay" {
		t.Errorf("requested a lock for %q", request)
	}
	if flags, err := unix.FcntlInt(lock.(*os.File).Fd(), unix.F_GETFD, 0); err != nil || flags&unix.FD_CLOEXEC == 0 {
		t.Errorf("child processes would inherit the lock: flags %#x, %v", flags, err)
	}
	check(t, held.Close())
	check(t, lock.Close())
	check(t, released.SetReadDeadline(time.Now().Add(time.Minute)))
	_, err = io.ReadAll(released)
	check(t, err)

	props.SetMust(logindInterface, "PreparingForShutdown", true)
	props.SetMust(logindInterface, "InhibitDelayMaxUSec", uint64(math.MaxUint64))
	check(t, server.Emit(logindPath, logindInterface+".PrepareForShutdown", true))
	for signal := range logind.Signals() {
		if signal.Name == logindInterface+".PrepareForShutdown" {
			break
		}
	}
	if shuttingDown, delay, err := logind.State(t.Context()); !shuttingDown || delay < 1000*time.Hour || err != nil {
		t.Errorf("State() = %t, %s, %v", shuttingDown, delay, err)
	}
	stopBus()
	for signal := range logind.Signals() { // ends only if the loss of the bus closes the channel
		t.Log(signal.Name)
	}
}
