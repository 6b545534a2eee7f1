// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"
	"fmt"
	"io"
	"math"
	"os"
	"strconv"
	"time"

	"github.com/godbus/dbus/v5"
)

const (
	logindName      = "org.freedesktop.login1"
	logindPath      = "/org/freedesktop/login1"
	logindInterface = "org.freedesktop.login1.Manager"
)

// Logind is a connection to systemd-logind.
type Logind interface {
	// State returns whether a shutdown has started, and InhibitDelayMaxSec.
	State(ctx context.Context) (shuttingDown bool, maxDelay time.Duration, err error)
	// Inhibit takes a delay inhibitor lock, which lasts until it is closed. It fails during a shutdown.
	Inhibit(ctx context.Context) (io.Closer, error)
	// Signals receives a value when State may have changed, and is closed when the connection is lost.
	Signals() <-chan *dbus.Signal
	Close() error
}

// busLogind implements Logind with D-Bus calls.
type busLogind struct {
	*dbus.Conn
	signals chan *dbus.Signal
}

// ConnectSystemBus connects to logind on the system bus. ctx limits only the connection setup.
func ConnectSystemBus(ctx context.Context) (Logind, error) {
	conn, err := dbus.SystemBusPrivate()
	if err != nil {
		return nil, fmt.Errorf("connecting to the system bus: %w", err)
	}
	return subscribe(ctx, conn)
}

// subscribe authenticates a new connection and subscribes to PrepareForShutdown. It closes conn on failure.
func subscribe(ctx context.Context, conn *dbus.Conn) (Logind, error) {
	defer context.AfterFunc(ctx, func() { conn.Close() })() // Auth and Hello take no context
	l := &busLogind{Conn: conn, signals: make(chan *dbus.Signal, 1)}
	conn.Signal(l.signals)
	err := conn.Auth([]dbus.Auth{dbus.AuthExternal(strconv.Itoa(os.Geteuid()))})
	if err == nil {
		err = conn.Hello()
	}
	if err == nil {
		err = conn.AddMatchSignalContext(ctx,
			dbus.WithMatchSender(logindName), dbus.WithMatchInterface(logindInterface), dbus.WithMatchMember("PrepareForShutdown"))
	}
	if err != nil {
		conn.Close()
		return nil, fmt.Errorf("subscribing to systemd-logind: %w", err)
	}
	return l, nil
}

// Signals only prompts a call of State. A signal's content is not trusted, because any local user can address one to this connection.
func (l *busLogind) Signals() <-chan *dbus.Signal { return l.signals }

func (l *busLogind) State(ctx context.Context) (shuttingDown bool, maxDelay time.Duration, err error) {
	var microseconds uint64
	if shuttingDown, err = property[bool](ctx, l, "PreparingForShutdown"); err == nil {
		microseconds, err = property[uint64](ctx, l, "InhibitDelayMaxUSec")
	}
	// "infinity" is the largest uint64.
	return shuttingDown, time.Duration(min(microseconds, math.MaxInt64/1000)) * time.Microsecond, err
}

func property[T bool | uint64](ctx context.Context, l *busLogind, name string) (value T, err error) {
	call := l.Object(logindName, logindPath).CallWithContext(ctx, "org.freedesktop.DBus.Properties.Get", 0, logindInterface, name)
	if err := call.Store(&value); err != nil {
		return value, fmt.Errorf("reading %s from systemd-logind: %w", name, err)
	}
	return value, nil
}

func (l *busLogind) Inhibit(ctx context.Context) (io.Closer, error) {
	var fd dbus.UnixFD
	call := l.Object(logindName, logindPath).CallWithContext(ctx, logindInterface+".Inhibit", 0,
		"shutdown", "tombolo", "Tombolo needs time to terminate pods", "delay")
	if err := call.Store(&fd); err != nil {
		return nil, fmt.Errorf("taking an inhibitor lock from systemd-logind: %w", err)
	}
	return os.NewFile(uintptr(fd), "inhibitor lock"), nil //nolint:gosec // a received descriptor is not negative
}
