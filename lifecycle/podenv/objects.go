// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podenv

import (
	"context"

	v1 "k8s.io/api/core/v1"
)

// Objects reads the API objects that environment variables reference. Results are shared and must not be modified. NotFound
// means that the object does not exist. Any other error except ctx's means that the read failed, and the caller retries.
// A read may block for a few seconds.
type Objects interface {
	// ConfigMap returns a ConfigMap in the pod's namespace.
	ConfigMap(ctx context.Context, pod *v1.Pod, name string) (*v1.ConfigMap, error)
	// Secret returns a Secret in the pod's namespace.
	Secret(ctx context.Context, pod *v1.Pod, name string) (*v1.Secret, error)
	// Services returns the Services in a namespace.
	Services(ctx context.Context, namespace string) ([]*v1.Service, error)
}
