// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"path"

	clientv3 "go.etcd.io/etcd/client/v3"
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

func (w write) operation() (clientv3.Op, error) {
	kinds, _, err := scheme.Scheme.ObjectKinds(w.object)
	if err != nil {
		return clientv3.Op{}, err
	}
	key := path.Join("/registry", directories[kinds[0].Kind], w.object.GetNamespace(), w.object.GetName())
	if w.delete {
		return clientv3.OpDelete(key), nil
	}
	w.object.GetObjectKind().SetGroupVersionKind(kinds[0])
	value, err := runtime.Encode(protobuf.NewSerializer(scheme.Scheme, scheme.Scheme), w.object)
	return clientv3.OpPut(key, string(value)), err
}

// commit applies writes in one transaction. They share a resource version, so a watch that resumes among those of one kind misses some.
func commit(ctx context.Context, etcd clientv3.KV, writes ...write) error {
	var operations []clientv3.Op
	for _, w := range writes {
		op, err := w.operation()
		if err != nil {
			return err
		}
		operations = append(operations, op)
	}
	_, err := etcd.Txn(ctx).Then(operations...).Commit()
	return err
}
