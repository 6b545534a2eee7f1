// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package batch defines the CRI calls that save round trips to the host. Each method of Calls makes a call that changes or lists a pod,
// and the host follows it with an inspection of the pod. CreateAndStart also writes the hosts file and starts the container before that.
// The node's metric create_container then includes the start.
//
// Only the first call of a batch is certain. The result shows which of the other steps have happened, and the engine makes the remaining
// ones as separate calls. There are two implementations:
//
//   - remote.NewBatches sends each batch over the link to BatchService. The host passes each step through the same checks as a single
//     call, and decides nothing.
//   - Unbatched makes only the first call. It serves an engine on the runtime's own machine, which has no round trips to save.
//
// The PLEG accepts an inspection only if no other observation of the pod overlapped the call, and otherwise relists the pod.
//
// The engine imports this package, so it must depend neither on gRPC nor on the engine.
package batch
