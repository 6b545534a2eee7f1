// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package monitoring reads the alert rules and the dashboard in deploy/monitoring. Its tests check them without a cluster; the
// end-to-end tests run their queries against a real Prometheus. A test also generates docs/metrics.md from the source code.
package monitoring
