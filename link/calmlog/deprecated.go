// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package calmlog is a rate-limited logger.
//
// Deprecated: Tombolo no longer uses this package, which remains for existing importers. Use golang.org/x/time/rate with log/slog.
package calmlog

import (
	"log/slog"

	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/util/ratelog"
)

type logger = ratelog.Logger

// Log logs messages up to a rate limit.
type Log struct{ *logger }

// New returns a Log with the limit for unauthenticated peers.
func New(logger *slog.Logger, clk clock.PassiveClock) *Log { return &Log{ratelog.New(logger, clk)} }

// NewBusy returns a Log with the higher limit for authenticated peers.
func NewBusy(logger *slog.Logger, clk clock.PassiveClock) *Log {
	return &Log{ratelog.NewTrusted(logger, clk)}
}
