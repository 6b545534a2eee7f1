// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodestatus

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
)

// dualStackClient repairs the status patches of a Node that has, or had, two addresses of one type. A strategic merge patch keys
// status.addresses by type and would merge the two, so the patch has to replace the whole list, as the kubelet's does.
// The same holds if the type has changed: virtual-kubelet would not remove an address with which it has created the Node.
type dualStackClient struct {
	corev1client.NodeInterface
	controller *Controller
}

func (c dualStackClient) Patch(
	ctx context.Context, name string, kind types.PatchType, patch []byte, options metav1.PatchOptions, subresources ...string,
) (*v1.Node, error) {
	desired := c.controller.newestNode()
	current := c.controller.Node()
	replace := dualStack(desired) || dualStack(current) || typeChanged(current, desired)
	if kind == types.StrategicMergePatchType && slices.Contains(subresources, "status") && replace {
		var err error
		if patch, err = replaceAddresses(patch, desired.Status.Addresses); err != nil {
			return nil, fmt.Errorf("adding the addresses to the Node's status patch: %w", err)
		}
	}
	return c.NodeInterface.Patch(ctx, name, kind, patch, options, subresources...)
}

// dualStack reports whether the first two addresses of a Node, which may be nil, have the same type.
func dualStack(node *v1.Node) bool {
	return node != nil && len(node.Status.Addresses) > 1 && node.Status.Addresses[0].Type == node.Status.Addresses[1].Type
}

// typeChanged reports whether the current Node has the desired address with another type. Both Nodes may be nil.
func typeChanged(current, desired *v1.Node) bool {
	if current == nil || desired == nil || len(desired.Status.Addresses) == 0 {
		return false
	}
	want := desired.Status.Addresses[0]
	return slices.ContainsFunc(current.Status.Addresses, func(a v1.NodeAddress) bool { return a.Address == want.Address && a.Type != want.Type })
}

// replaceAddresses makes a strategic merge patch replace status.addresses.
func replaceAddresses(patch []byte, addresses []v1.NodeAddress) ([]byte, error) {
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(patch, &fields); err != nil {
		return nil, err
	}
	status := map[string]json.RawMessage{}
	if text, ok := fields["status"]; ok {
		if err := json.Unmarshal(text, &status); err != nil {
			return nil, err
		}
	}
	list := []map[string]string{{"$patch": "replace"}}
	for _, address := range addresses {
		list = append(list, map[string]string{"type": string(address.Type), "address": address.Address})
	}
	delete(status, "$setElementOrder/addresses")
	var err error
	if status["addresses"], err = json.Marshal(list); err != nil {
		return nil, err
	}
	if fields["status"], err = json.Marshal(status); err != nil {
		return nil, err
	}
	return json.Marshal(fields)
}
