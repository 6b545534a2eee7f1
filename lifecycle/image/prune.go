// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"context"
	"time"
)

// pruneInterval is the interval between checks for expired intent records.
const pruneInterval = time.Minute

// Run periodically removes the intent records of interrupted pulls that never delivered their image, so that pods can use the
// image if it is later loaded by other means. It returns when ctx is canceled.
func (m *Manager) Run(ctx context.Context) {
	timer := m.clock.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-timer.C():
			m.pruneIntents(ctx)
			timer.Reset(pruneInterval)
		}
	}
}

// pruneIntents removes the intent records of expired pulls whose image is not present.
func (m *Manager) pruneIntents(ctx context.Context) {
	if m.restore(ctx) != nil {
		return // the host is unreachable; retry at the next interval
	}
	for _, name := range m.access.expiredPulls(m.clock.Now()) {
		if image, err := m.images.ImageStatus(ctx, name); err == nil && image == nil {
			m.removeIntent(ctx, name)
		}
	}
}

// removeIntent removes an expired intent record. Holding intentMu keeps a new pull from starting in the meantime.
func (m *Manager) removeIntent(ctx context.Context, name string) {
	m.intentMu.Lock()
	defer m.intentMu.Unlock()
	if m.access.expired(name, m.clock.Now()) && m.removeRecord(ctx, pullingPrefix+name) {
		m.access.confirm(name)
	}
}

// restore loads the intent records of earlier processes, unless that was already done.
func (m *Manager) restore(ctx context.Context) error {
	if m.access.isRestored() {
		return nil
	}
	all, err := m.records.ListImageRecords(ctx)
	if err == nil {
		m.access.restore(all, m.clock.Now())
	}
	return err
}
