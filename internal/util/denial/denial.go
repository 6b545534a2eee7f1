// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package denial distinguishes an RBAC denial from the Forbidden errors that an API server returns during startup.
package denial

import (
	"context"
	"fmt"

	"github.com/containerd/errdefs"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/kubernetes"
)

var errStarting = fmt.Errorf("the API server has not loaded its RBAC rules yet: %w", errdefs.ErrUnavailable)

// Confirm returns err, unless that is a denial by an API server that has just started. Such a server even denies a request for
// its version, and the result is then Unavailable.
func Confirm(ctx context.Context, client kubernetes.Interface, err error) error {
	if !apierrors.IsForbidden(err) {
		return err
	}
	if _, versionErr := client.Discovery().ServerVersionWithContext(ctx); apierrors.IsForbidden(versionErr) {
		return errStarting
	}
	return err
}
