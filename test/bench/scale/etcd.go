// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/client-go/kubernetes/scheme"
)

type object interface {
	metav1.Object
	runtime.Object
}

// A write stores or deletes an object in etcd. Through the API server, a large cluster would take many times as long to create.
type write struct {
	object object
	delete bool
}

// directories has the API server's key prefix for each kind.
var directories = map[string]string{
	"EndpointSlice": "endpointslices",
	"IPAddress":     "ipaddresses",
	"Namespace":     "namespaces",
	"NetworkPolicy": "networkpolicies",
	"Node":          "minions",
	"Pod":           "pods",
	"Service":       "services/specs",
}

// operation is a RequestOp of etcd's JSON gateway.
type operation map[string]map[string][]byte

func (w write) operation() (operation, error) {
	kinds, _, err := scheme.Scheme.ObjectKinds(w.object)
	if err != nil {
		return nil, err
	}
	key := []byte(path.Join("/registry", directories[kinds[0].Kind], w.object.GetNamespace(), w.object.GetName()))
	if w.delete {
		return operation{"request_delete_range": {"key": key}}, nil
	}
	w.object.GetObjectKind().SetGroupVersionKind(kinds[0])
	value, err := runtime.Encode(protobuf.NewSerializer(scheme.Scheme, scheme.Scheme), w.object)
	return operation{"request_put": {"key": key, "value": value}}, err
}

// commit applies each write in a transaction of its own, because the API server expects one object per revision.
func commit(ctx context.Context, etcdURL string, writes ...write) error {
	for _, w := range writes {
		op, err := w.operation()
		if err != nil {
			return err
		}
		if err := post(ctx, etcdURL+"/v3/kv/txn", map[string][]operation{"success": {op}}); err != nil {
			return err
		}
	}
	return nil
}

func post(ctx context.Context, url string, message any) error {
	body, err := json.Marshal(message)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	result, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("calling %s: %s: %s", url, response.Status, result)
	}
	return err
}
