// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build !linux

package liveness

import "k8s.io/utils/clock"

// socket leaves the kernel's timers alone, because only Linux has the options that steer them.
type socket struct{}

func newSocket(*exposedConn, clock.Clock) *socket { return &socket{} }

func (*socket) check() pathEvent { return pathUnchanged }

func (*socket) release() {}

func (*exposedConn) sample() sample { return sample{} }

func (*exposedConn) congestionControl() string { return "" }
