// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pods

import (
	"context"
	"fmt"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// CreateService creates a Service for the pod of the same name, and returns its ClusterIP.
func CreateService(ctx context.Context, cluster *testbed.Cluster, name string, ports ...v1.ServicePort) (string, error) {
	service, err := cluster.Client().CoreV1().Services(metav1.NamespaceDefault).Create(ctx, &v1.Service{
		Name: name,
		Spec: v1.ServiceSpec{Selector: map[string]string{appLabel: name}, Ports: ports},
	}, metav1.CreateOptions{})
	if err != nil {
		return "", fmt.Errorf("creating the Service %s: %w", name, err)
	}
	return service.Spec.ClusterIP, nil
}
