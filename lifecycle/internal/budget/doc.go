// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package budget bounds the memory of the requests that the engine builds from a pod's spec, which can expand to gigabytes.
//
// The code that builds a request counts each part on a Meter before it copies that part, and stops at the request's Limit. A Budget
// bounds all requests that exist at once. A build never waits for the Budget while it holds memory: if the Budget is exhausted, the
// build is abandoned, and repeated once there is room for the largest request.
//
// A request of up to 256 KiB never waits. A larger one waits for those of other pods, which hold their share until the host has responded.
// A caller therefore does what may take long, such as mounting a share, before the build.
//
// # Concurrency
//
// A Budget is safe for concurrent use. A Meter belongs to one goroutine.
package budget
