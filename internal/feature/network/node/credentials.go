// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"

	"k8s.io/client-go/kubernetes"

	"github.com/tombolo-dev/tombolo/internal/feature/network/objectcache"
)

// credentials holds two API clients: client has the node's identity, and account, which may be nil, the process's own credentials.
type credentials struct{ client, account kubernetes.Interface }

// withCredentials calls use with the process's own credentials, and with the node's identity if those are denied.
func withCredentials[T any](ctx context.Context, c credentials, use func(context.Context, kubernetes.Interface) (T, error)) (T, error) {
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	try := func(client kubernetes.Interface) (T, error) {
		result, err := use(ctx, client)
		return result, objectcache.ConfirmDenial(ctx, client, err)
	}
	if c.account == nil {
		return try(c.client)
	}
	result, err := try(c.account)
	if isDenied(err) {
		if result, nodeErr := try(c.client); !isDenied(nodeErr) {
			return result, nodeErr
		}
	}
	return result, err
}
