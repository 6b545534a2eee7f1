// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package objects

import (
	"context"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/util/typedwatch"
)

// apiObject is a ConfigMap or Secret.
type apiObject interface {
	metav1.Object
	// Size returns the size of the protobuf encoding.
	Size() int
}

// kind describes how to get, list and watch ConfigMaps or Secrets.
type kind[T apiObject] struct {
	// name is the kind as the kubelet spells it in errors. It is also a metric label value.
	name string
	// example is an empty object that gives the reflector its expected type.
	example T
	// get reads the latest version of one object from the API server.
	get func(ctx context.Context, name types.NamespacedName) (T, error)
	// listWatch calls typedwatch.ListWatch for the objects of this kind in a namespace. No list is older than minVersion, unless that is "".
	listWatch func(namespace, selector, minVersion string, observe func(error)) cache.ListerWatcher
	// keys returns the number of the object's keys.
	keys func(T) int
	// immutable reports whether the object is marked immutable.
	immutable func(T) bool
	// mounted reports whether one of the pod's volumes references the named object.
	mounted func(pod *v1.Pod, name string) bool
}

func configMapsOf(client kubernetes.Interface) kind[*v1.ConfigMap] {
	return kind[*v1.ConfigMap]{
		name: "configmap", example: &v1.ConfigMap{},
		get: func(ctx context.Context, name types.NamespacedName) (*v1.ConfigMap, error) {
			return client.CoreV1().ConfigMaps(name.Namespace).Get(ctx, name.Name, metav1.GetOptions{})
		},
		listWatch: func(namespace, selector, minVersion string, observe func(error)) cache.ListerWatcher {
			resource := notOlderThan[*v1.ConfigMapList]{Client: client.CoreV1().ConfigMaps(namespace), version: minVersion}
			return typedwatch.ListWatch(client, typedwatch.Observed(typedwatch.WithFields(resource, selector), observe))
		},
		keys:      func(m *v1.ConfigMap) int { return len(m.Data) + len(m.BinaryData) },
		immutable: func(m *v1.ConfigMap) bool { return ptr.Deref(m.Immutable, false) },
		mounted: func(pod *v1.Pod, name string) bool {
			return anySource(pod, func(v *v1.VolumeProjection) bool { return v.ConfigMap != nil && v.ConfigMap.Name == name })
		},
	}
}

func secretsOf(client kubernetes.Interface) kind[*v1.Secret] {
	return kind[*v1.Secret]{
		name: "secret", example: &v1.Secret{},
		get: func(ctx context.Context, name types.NamespacedName) (*v1.Secret, error) {
			return client.CoreV1().Secrets(name.Namespace).Get(ctx, name.Name, metav1.GetOptions{})
		},
		listWatch: func(namespace, selector, minVersion string, observe func(error)) cache.ListerWatcher {
			resource := notOlderThan[*v1.SecretList]{Client: client.CoreV1().Secrets(namespace), version: minVersion}
			return typedwatch.ListWatch(client, typedwatch.Observed(typedwatch.WithFields(resource, selector), observe))
		},
		keys:      func(s *v1.Secret) int { return len(s.Data) },
		immutable: func(s *v1.Secret) bool { return ptr.Deref(s.Immutable, false) },
		mounted: func(pod *v1.Pod, name string) bool {
			return anySource(pod, func(v *v1.VolumeProjection) bool { return v.Secret != nil && v.Secret.Name == name })
		},
	}
}

// notOlderThan sets a minimum resource version for a reflector's first list. Without WatchList, that list accepts any version, so a
// lagging API server could revert an object that a get has returned.
type notOlderThan[L runtime.Object] struct {
	typedwatch.Client[L]
	version string
}

func (c notOlderThan[L]) List(ctx context.Context, opts metav1.ListOptions) (L, error) {
	if c.version != "" && opts.ResourceVersion == "0" {
		opts.ResourceVersion = c.version
		opts.ResourceVersionMatch = metav1.ResourceVersionMatchNotOlderThan
	}
	return c.Client.List(ctx, opts)
}

// anySource reports whether matches accepts any of the pod's configMap volumes, secret volumes or projected volume sources.
func anySource(pod *v1.Pod, matches func(*v1.VolumeProjection) bool) bool {
	for i := range pod.Spec.Volumes {
		v := &pod.Spec.Volumes[i]
		var own v1.VolumeProjection
		if v.ConfigMap != nil {
			own.ConfigMap = &v1.ConfigMapProjection{LocalObjectReference: v.ConfigMap.LocalObjectReference}
		}
		if v.Secret != nil {
			own.Secret = &v1.SecretProjection{Name: v.Secret.SecretName}
		}
		if matches(&own) {
			return true
		}
		if v.Projected == nil {
			continue
		}
		for j := range v.Projected.Sources {
			if matches(&v.Projected.Sources[j]) {
				return true
			}
		}
	}
	return false
}
