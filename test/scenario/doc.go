// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package scenario runs the real lifecycle engine against an in-memory runtime, host and API, in a synctest bubble with a fake
// clock, and checks the outcome. It has two kinds of tests.
//
// A case is a file in the cases directory: pods, a script of timed commands, and the expected trace (see Case for the format). Each
// is named after a behaviour that was reported missing in some implementation.
//
// A random run (see run) generates pods, container behaviours and a history of commands and faults from a seed, heals all faults at
// the end, and has a Guard check the invariants of the design. The checkers see only the trace and the external state, never the
// engine's internals. A failure is reported with its seed and the operations that reproduce it.
//
// For each invariant there is a deliberately broken engine (see TestBrokenEnginesAreCaught), which its checker must detect.
//
// The TestOffline tests add the host's offline engine and the node's offline agent, and inject a fault at each step of their
// hand-over.
//
// # Running
//
//	go test ./test/scenario                                     # all cases and 10,000 random runs
//	go test -short ./test/scenario                              # 100 random runs, as with -race
//	SCENARIO_RUNS=1000000 go test -timeout 0 -run Random ./test/scenario
//	SCENARIO_SEED=1234 go test -run Random -v ./test/scenario   # one run again, with its trace
//	SCENARIO_SEED=1234 SCENARIO_OPS=2,3,5 …                     # only these of its operations
//	SCENARIO_CASE=name go test -run Cases -v ./test/scenario    # one case, with its trace
//
// With fewer than 10,000 runs, the hand-over test injects only some of the faults at each step.
//
// # Concurrency
//
// A World belongs to one testing/synctest bubble. Its components are safe for use by every goroutine in that bubble. The lock order
// is API, host, runtime, trace.
package scenario
