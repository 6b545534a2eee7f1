// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package networkpb

import (
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// Without returns the lists of x, less the elements of other's lists. The result shares its elements with x.
func (x *Cluster) Without(other *Cluster) *Cluster {
	rest := &Cluster{}
	x.ProtoReflect().Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		if !field.IsList() {
			return true
		}
		all, dropped, kept := value.List(), other.ProtoReflect().Get(field).List(), rest.ProtoReflect().Mutable(field).List()
		counts := map[string]int{}
		for i := range dropped.Len() {
			counts[keyOf(dropped.Get(i))]++
		}
		for i := range all.Len() {
			if len(counts) > 0 {
				if key := keyOf(all.Get(i)); counts[key] > 0 {
					counts[key]--
					continue
				}
			}
			kept.Append(all.Get(i))
		}
		return true
	})
	return rest
}

func keyOf(element protoreflect.Value) string {
	if message, ok := element.Interface().(protoreflect.Message); ok {
		data, _ := proto.MarshalOptions{Deterministic: true}.Marshal(message.Interface()) // the call that carries it reports invalid text
		return string(data)
	}
	return element.String()
}

// Changes reports whether the request changes the cluster or the filter.
func (x *UpdateRequest) Changes() bool {
	return proto.Size(x.GetAdded())+proto.Size(x.GetRemoved()) > 0 || x.GetFilter() != nil
}
