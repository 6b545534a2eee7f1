// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podenv

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/heap"
)

// largeFiles has a file of 1 MB at each path.
type largeFiles []byte

func (f largeFiles) ReadFile(context.Context, *v1.Pod, string, string) ([]byte, error) { return f, nil }

func numbered[T any](n int, item func(name string) T) (items []T) {
	for i := range n {
		items = append(items, item(fmt.Sprint("V", i)))
	}
	return items
}

func TestOversizedEnvironmentFailsBeforeItIsCopied(t *testing.T) {
	megabyte, large := strings.Repeat("x", 1e6), v1.LocalObjectReference{Name: "large"}
	keys := map[string]string{}
	for i := range 10_000 {
		keys[fmt.Sprint(i)] = ""
	}
	objects := &fakeObjects{
		configMaps: map[string]map[string]string{"large": {"k": megabyte}, "keys": keys},
		secrets:    map[string]map[string]string{"large": {"k": megabyte}},
		services:   map[string][]*v1.Service{},
	}
	ports := make([]v1.ServicePort, 1000)
	for i := range ports {
		ports[i].Port = int32(i)
	}
	objects.services["crowded"] = numbered(100, func(name string) *v1.Service {
		service := &v1.Service{Spec: v1.ServiceSpec{ClusterIP: "10.0.0.1", Ports: ports}}
		service.Name = name
		return service
	})
	from := func(source func(name string) v1.EnvVarSource) v1.Container {
		return v1.Container{Env: numbered(100, func(name string) v1.EnvVar { return v1.EnvVar{Name: name, ValueFrom: new(source(name))} })}
	}
	envFrom := func(object string) v1.Container {
		ref := &v1.ConfigMapEnvSource{Name: object}
		return v1.Container{EnvFrom: numbered(100, func(name string) v1.EnvFromSource { return v1.EnvFromSource{Prefix: name, ConfigMapRef: ref} })}
	}
	one := []v1.EnvVar{{Name: "A", Value: megabyte}}
	for name, tc := range map[string]struct {
		container        v1.Container
		namespace, field string
	}{
		"configMapKeyRef": {field: "env[6] (V6)", container: from(func(string) v1.EnvVarSource {
			return v1.EnvVarSource{ConfigMapKeyRef: &v1.ConfigMapKeySelector{LocalObjectReference: large, Key: "k"}}
		})},
		"secretKeyRef": {field: "env[6] (V6)", container: from(func(string) v1.EnvVarSource {
			return v1.EnvVarSource{SecretKeyRef: &v1.SecretKeySelector{LocalObjectReference: large, Key: "k"}}
		})},
		"fieldRef": {field: "env[25] (V25)", container: from(func(string) v1.EnvVarSource {
			return v1.EnvVarSource{FieldRef: &v1.ObjectFieldSelector{FieldPath: "metadata.annotations['a']"}}
		})},
		"fileKeyRef": {field: "env[6] (V6)", container: from(func(name string) v1.EnvVarSource {
			return v1.EnvVarSource{FileKeyRef: &v1.FileKeySelector{Path: name, Key: "K"}}
		})},
		"doubling": {field: "env[22] (A)", container: v1.Container{
			Env: append([]v1.EnvVar{{Name: "A", Value: "x"}}, slices.Repeat([]v1.EnvVar{{Name: "A", Value: "$(A)$(A)"}}, 26)...),
		}},
		"command":       {field: "command[0]", container: v1.Container{Env: one, Command: []string{strings.Repeat("$(A)", 100)}}},
		"args":          {field: "args[5]", container: v1.Container{Env: one, Args: slices.Repeat([]string{"$(A)"}, 100)}},
		"envFrom":       {field: "envFrom[6]", container: envFrom("large")},
		"envFrom keys":  {field: "envFrom[5]", container: envFrom("keys")},
		"Service links": {field: "enableServiceLinks", namespace: "crowded"},
	} {
		t.Run(name, func(t *testing.T) {
			pod := &v1.Pod{}
			pod.Namespace, pod.Annotations = tc.namespace, map[string]string{"a": megabyte[:250_000]}
			in := Input{Pod: pod, Container: &tc.container, Objects: objects, Files: largeFiles("K='v'\n" + megabyte)}
			var err error
			if used := heap.AllocatedMiB(func() { _, err = Resolve(t.Context(), in) }); used > 24 {
				t.Errorf("allocated %d MiB", used)
			}
			if err == nil || !strings.HasPrefix(err.Error(), tc.field+": ") || !strings.Contains(err.Error(), "exceed 6 MiB") {
				t.Errorf("got %v, want the limit's error for %s", err, tc.field)
			}
		})
	}
}

// With the default stack limit, Linux accepts 2 MiB, which are the variables of about 5,000 Services.
func TestEnvironmentThatLinuxAcceptsIsWithinTheLimit(t *testing.T) {
	services := numbered(5000, func(name string) *v1.Service {
		service := &v1.Service{Spec: v1.ServiceSpec{ClusterIP: "10.96.100.100", Ports: []v1.ServicePort{{Name: "http", Port: 8080}}}}
		service.Name = "application-" + name
		return service
	})
	objects := &fakeObjects{services: map[string][]*v1.Service{"": services}}
	out, err := Resolve(t.Context(), Input{Pod: &v1.Pod{}, Container: &v1.Container{}, Objects: objects})
	if err != nil {
		t.Fatal(err)
	}
	size := 0
	for _, variable := range out.Env {
		size += len(variable.GetKey()) + len(variable.GetValue()) + len("=\x00") + 8 // execve also counts the pointer
	}
	if size < 2<<20 {
		t.Errorf("the environment has only %d bytes", size)
	}
}

// freshObjects allocates a ConfigMap of 1 MB for each read, and records the most memory that was in use.
type freshObjects struct {
	fakeObjects
	peakMiB int
}

func (f *freshObjects) ConfigMap(context.Context, *v1.Pod, string) (*v1.ConfigMap, error) {
	f.peakMiB = max(f.peakMiB, heap.LiveMiB())
	return &v1.ConfigMap{Data: map[string]string{"k": "v", "unused": strings.Repeat("x", 1e6)}}, nil
}

func TestResolveDoesNotRetainManyLargeObjects(t *testing.T) {
	env := numbered(40, func(name string) v1.EnvVar {
		ref := &v1.ConfigMapKeySelector{Name: name, Key: "k"}
		return v1.EnvVar{Name: name, ValueFrom: &v1.EnvVarSource{ConfigMapKeyRef: ref}}
	})
	objects, before := &freshObjects{}, heap.LiveMiB()
	out, err := Resolve(t.Context(), Input{Pod: &v1.Pod{}, Container: &v1.Container{Env: env}, Objects: objects})
	if err != nil || len(out.Env) != len(env) || objects.peakMiB-before > 8 {
		t.Errorf("Resolve held %d MiB and returned %v, %v", objects.peakMiB-before, out, err)
	}
}
