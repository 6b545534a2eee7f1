// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package gateway is "tombolo gateway": it captures an ordinary node's traffic to the pods on Tombolo hosts, and passes each flow to
// the node that holds its destination. kube-proxy has already chosen the backend, so the gateway knows nothing about Services.
//
// # Concurrency
//
// Run owns all goroutines and waits for them.
package gateway
