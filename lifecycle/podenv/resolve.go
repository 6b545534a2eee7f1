// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podenv

import (
	"context"
	"maps"
	"slices"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// Input is the input to Resolve.
type Input struct {
	Pod       *v1.Pod
	Container *v1.Container
	Objects   Objects
	Files     Files
	// PodIPs and HostIPs are the IPs of the pod and the node, primary first.
	PodIPs, HostIPs []string
	// Node is the last known Node object, or nil.
	Node *v1.Node
}

// Output is the result of Resolve. Command and Args are nil if the container omits them, so that the image's defaults apply.
type Output struct {
	Env           []*runtimeapi.KeyValue
	Command, Args []string
}

// Resolve computes a container's environment, command and arguments. Variables are ordered as follows: envFrom (sorted by name
// within each source), env, then Service variables. A redefined variable keeps its first position and takes its last value,
// except that Service variables never override the container's own.
//
// Error messages match the kubelet's and become the message of CreateContainerConfigError. Errors from Objects keep their
// class. If ctx is canceled, the error is ctx's.
func Resolve(ctx context.Context, in Input) (*Output, error) {
	links, err := serviceVariables(ctx, in.Pod, in.Objects)
	if err != nil {
		return nil, err
	}
	r := &resolver{
		Input: in, configMaps: map[string]*v1.ConfigMap{}, secrets: map[string]*v1.Secret{}, links: links, values: map[string]string{},
		files: map[[2]string][]byte{},
	}
	if err := r.envFrom(ctx); err != nil {
		return nil, err
	}
	if err := r.env(ctx); err != nil {
		return nil, err
	}
	out := &Output{Command: ExpandAll(in.Container.Command, r.values, links), Args: ExpandAll(in.Container.Args, r.values, links)}
	for _, name := range slices.Sorted(maps.Keys(links)) {
		if _, own := r.values[name]; !own {
			r.set(name, links[name])
		}
	}
	for _, name := range r.names {
		out.Env = append(out.Env, &runtimeapi.KeyValue{Key: name, Value: []byte(r.values[name])})
	}
	return out, nil
}

// resolver resolves the environment of one container.
type resolver struct {
	Input
	// configMaps and secrets cache the objects read so far, so that all variables see the same version.
	configMaps map[string]*v1.ConfigMap
	secrets    map[string]*v1.Secret
	// files caches the env files read so far, by volume and path.
	files map[[2]string][]byte
	// links holds the Service variables.
	links map[string]string
	// values holds the variables resolved so far, and names holds their order.
	values map[string]string
	names  []string
}

func (r *resolver) set(name, value string) {
	if _, again := r.values[name]; !again {
		r.names = append(r.names, name)
	}
	r.values[name] = value
}

// envFrom adds a variable for every key of each envFrom source. Keys are not validated.
func (r *resolver) envFrom(ctx context.Context) error {
	for i := range r.Container.EnvFrom {
		from := &r.Container.EnvFrom[i]
		switch {
		case from.ConfigMapRef != nil:
			m, err := read(ctx, r.Pod, from.ConfigMapRef.Name, from.ConfigMapRef.Optional, r.configMaps, r.Objects.ConfigMap)
			if err != nil {
				return err
			}
			if m != nil {
				takeAll(r, from.Prefix, m.Data)
			}
		case from.SecretRef != nil:
			s, err := read(ctx, r.Pod, from.SecretRef.Name, from.SecretRef.Optional, r.secrets, r.Objects.Secret)
			if err != nil {
				return err
			}
			if s != nil {
				takeAll(r, from.Prefix, s.Data)
			}
		}
	}
	return nil
}

func takeAll[V string | []byte](r *resolver, prefix string, data map[string]V) {
	for _, key := range slices.Sorted(maps.Keys(data)) {
		r.set(prefix+key, string(data[key]))
	}
}

// env adds the container's env entries. A literal value can reference any earlier variable, including one of the same name.
func (r *resolver) env(ctx context.Context) error {
	for i := range r.Container.Env {
		v := &r.Container.Env[i]
		value, found := "", true
		switch {
		case v.Value != "":
			value = Expand(v.Value, r.values, r.links)
		case v.ValueFrom != nil:
			var err error
			if value, found, err = r.valueFrom(ctx, v.ValueFrom); err != nil {
				return err
			}
		}
		if found {
			r.set(v.Name, value)
		}
	}
	return nil
}
