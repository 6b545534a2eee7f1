// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podenv

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/lifecycle/downward"
)

// valueFrom resolves a variable's valueFrom source. found is false if an optional source is missing.
func (r *resolver) valueFrom(ctx context.Context, from *v1.EnvVarSource) (value string, found bool, err error) {
	switch {
	case from.FieldRef != nil:
		value, err = r.field(from.FieldRef.FieldPath)
		return value, true, err
	case from.ResourceFieldRef != nil:
		if r.Node == nil {
			return "", false, errors.New("failed to find node object, expected a node")
		}
		value, err = downward.Resource(r.Pod, r.Container, from.ResourceFieldRef, r.Node.Status.Allocatable)
		return value, true, err
	case from.ConfigMapKeyRef != nil:
		return r.configMapKey(ctx, from.ConfigMapKeyRef)
	case from.SecretKeyRef != nil:
		return r.secretKey(ctx, from.SecretKeyRef)
	case from.FileKeyRef != nil:
		return r.fileKey(ctx, from.FileKeyRef)
	default:
		return "", true, nil
	}
}

// field resolves a fieldRef. IPs come from Input, because the pod's status may not show them yet.
func (r *resolver) field(path string) (string, error) {
	switch path {
	case "spec.nodeName", "spec.host":
		return r.Pod.Spec.NodeName, nil
	case "spec.serviceAccountName":
		return r.Pod.Spec.ServiceAccountName, nil
	case "status.podIP":
		return first(r.PodIPs), nil
	case "status.podIPs":
		return strings.Join(r.PodIPs, ","), nil
	case "status.hostIP", "status.hostIPs":
		if len(r.HostIPs) == 0 {
			return "", errors.New("the addresses of the node are not known yet")
		}
		if path == "status.hostIP" {
			return first(r.HostIPs), nil
		}
		return strings.Join(r.HostIPs, ","), nil
	default:
		return downward.Field(r.Pod, path)
	}
}

func first(ips []string) string {
	if len(ips) == 0 {
		return ""
	}
	return ips[0]
}

func (r *resolver) configMapKey(ctx context.Context, ref *v1.ConfigMapKeySelector) (value string, found bool, err error) {
	m, err := read(ctx, r, ref.Name, ref.Optional, r.configMaps, r.Objects.ConfigMap)
	if err != nil || m == nil {
		return "", false, err
	}
	value, found = m.Data[ref.Key]
	if !found && !ptr.Deref(ref.Optional, false) {
		return "", false, fmt.Errorf("couldn't find key %v in ConfigMap %v/%v", ref.Key, r.Pod.Namespace, ref.Name)
	}
	return value, found, nil
}

func (r *resolver) secretKey(ctx context.Context, ref *v1.SecretKeySelector) (value string, found bool, err error) {
	s, err := read(ctx, r, ref.Name, ref.Optional, r.secrets, r.Objects.Secret)
	if err != nil || s == nil {
		return "", false, err
	}
	bytes, found := s.Data[ref.Key]
	if !found && !ptr.Deref(ref.Optional, false) {
		return "", false, fmt.Errorf("couldn't find key %v in Secret %v/%v", ref.Key, r.Pod.Namespace, ref.Name)
	}
	return string(bytes), found, nil
}

// read returns an object from cache, fetching it with get on first use. It returns nil if the object is optional and missing.
func read[T any, P interface {
	*T
	Size() int
}](
	ctx context.Context, r *resolver, name string, optional *bool, cache map[string]P, get func(context.Context, *v1.Pod, string) (P, error),
) (P, error) {
	if object, ok := cache[name]; ok {
		return object, nil
	}
	object, err := get(ctx, r.Pod, name)
	if err != nil {
		if errdefs.IsNotFound(err) && ptr.Deref(optional, false) {
			return nil, nil
		}
		return nil, err
	}
	if r.cachedBytes < maxCachedBytes {
		cache[name] = object
		r.cachedBytes += object.Size()
	}
	return object, nil
}
