// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package check

// Right is an RBAC permission.
//
// Deprecated: Use Permission.
type Right = Permission

// AskerRights returns the permissions needed to request a node's client certificate.
//
// Deprecated: Use BootstrapPermissions.
func AskerRights() []Permission { return BootstrapPermissions() }

// NodeRights returns the permissions that the node itself needs.
//
// Deprecated: Use NodePermissions.
func NodeRights(node string, renewed, clientCAFromCluster bool) []Permission {
	return NodePermissions(node, renewed, clientCAFromCluster)
}

// Judge turns the observed data into findings.
//
// Deprecated: Use Evaluate.
func Judge(o *Observed) []Finding { return Evaluate(o) }
