// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package prestop runs hooks between the request to stop a process and the cancellation of its work, as Kubernetes does for a container.
// A hook can therefore rely on every other component, such as the link. A context that is canceled further down, as for a revoked
// certificate or a failure, runs no hook.
//
// # Concurrency
//
// All functions are safe for concurrent use. Hooks run concurrently, and must limit their own duration.
package prestop
