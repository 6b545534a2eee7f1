// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"slices"
)

// checkStdio rejects flags that conflict with --stdio.
func (o *hostOptions) checkStdio() []error {
	const conflict = "--%s applies only to a host that is reached over the network and conflicts with --stdio: omit one of them"
	return slices.Concat(
		errorIf(o.listen != defaultHostListen, conflict, "listen"),
		errorIf(o.connect.address != "", conflict, "connect"),
		errorIf(o.connect.proxy != "", conflict, "proxy"),
		errorIf(o.metricsAddress != "", conflict, "metrics-address"),
		errorIf(o.files.CertFile != "", conflict, "tls-cert-file"),
		errorIf(o.files.KeyFile != "", conflict, "tls-private-key-file"),
		errorIf(o.files.CAFile != "", conflict, "client-ca-file"),
		errorIf(len(o.nodes) > 0, conflict, "node-name"),
	)
}
