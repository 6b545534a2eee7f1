// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package node opens the kubelet API's streams to the host: connections to the runtime's streaming server, and container logs.
//
// A session or a followed log uses the tunnel if the link has lanes, because it can then resume. Any other stream is a call of HostService,
// whose fixed window needs no round trips to grow. Only a few streams can be calls, and the others use the tunnel too. A stream never waits
// for room in the budget, but its window is smaller while the budget is in use.
//
// A Dialer is not a component, because its connections must outlive the component.Restart that follows offline operation.
package node
