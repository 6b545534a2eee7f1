// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testnet

import (
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// DenyEgress creates a NetworkPolicy that denies all egress of a group's pods.
func DenyEgress(f *framework.Fixture, group string) {
	f.Helper()
	_, err := f.Client().NetworkingV1().NetworkPolicies(f.Namespace).Create(f.Context(), &networkingv1.NetworkPolicy{
		Name: group,
		Spec: networkingv1.NetworkPolicySpec{
			PodSelector: metav1.LabelSelector{MatchLabels: map[string]string{group: "member"}},
			PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeEgress},
		},
	}, metav1.CreateOptions{})
	framework.Must(f.T, err)
}
