// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package identity obtains a node's certificates from the cluster through CertificateSigningRequests (CSRs) and rotates them after
// 70 to 90 percent of their lifetime. Client manages the client certificate for system:node:<name>, with which the Node authorizer
// restricts the node to the objects that its pods reference. Serving manages the optional serving certificate of the kubelet API.
//
// Client starts with bootstrap credentials, such as a service account's, which only need permission to submit CSRs and are used
// only while there is no valid certificate. Serving submits its CSRs as the node. A stored certificate is used immediately and,
// even if the API server rejects it, until it is replaced.
//
// client-go's certificate manager handles CSRs, keys and rotation. This package adds the following:
//   - A pending CSR is reported with the command that approves it, and is reused until it is approved or denied.
//   - A denied CSR is retried only after a delay.
//   - A certificate that expires while the machine is suspended is replaced on resume.
//   - New connections use a rotated certificate immediately, and open connections are left to finish.
//
// The package must not depend on how the node uses the API. Private keys never appear in logs, events or metrics.
//
// # Concurrency
//
// Client.Run and Serving.Run own their goroutines, except those of client-go's managers, which are stopped but cannot be waited
// for: one that is waiting for the rotation deadline exits only at that deadline. All other methods are safe for concurrent use.
package identity
