// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package node is the node's end of offline operation. It keeps the host's checkpoint current, and takes the pods back from
// the host's offline engine.
//
// An engine that ran before the offline engine has stale statuses and probe results. So the node stops its engine when Agent.Run returns
// ErrTakeover, calls Agent.Resume, and starts a new engine. The hand-back thus equals a restart of the node process: the node replaces all
// of its components, and only the tunnels and the peer key pass to the new ones. The process itself does not restart, because it would lose
// a client certificate that is only in memory.
//
// If the API server was down before the link, an eviction that the node could not report is lost, and that pod runs again. A pod whose
// deletion began just before the outage may have been restarted by the offline engine, and terminates after the hand-back.
//
// While the API server is down, a reconnected host keeps managing its pods, because the hand-back must first write their statuses. Changes
// to static pods do not reach the host until then. A node process that is restarted without --offline takes the pods back at once, and the
// host discards its checkpoint and the statuses that it recorded.
//
// Until that hand-back, the pods' traffic with the cluster passes, but they use only a Service's backends on their own host or in their
// site network, if it has any there. The node meanwhile calls the host about four times a second. If the API server fails during the
// hand-back, the node does not serve its host until the API server returns.
//
// If the host cannot write the checkpoint, the Node gets the event OfflineOperationFailed, the previous entries remain, and the node
// retries every 10 s.
//
// The node remembers only the digests of pods, ConfigMaps, Secrets, Services and trust bundles, and encodes each request just
// before it is sent.
//
// # Concurrency
//
// Run and Resume must not be called concurrently. Changed, CheckpointDeletion and Pause may be called at any time.
package node
