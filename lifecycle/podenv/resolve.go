// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podenv

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/internal/budget"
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
	// Meter counts the result. If it is nil, Limit applies.
	Meter *budget.Meter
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
	in.Meter = cmp.Or(in.Meter, Limit.Meter())
	links, err := serviceVariables(ctx, in)
	if err != nil {
		return nil, err
	}
	r := &resolver{
		Input: in, configMaps: map[string]*v1.ConfigMap{}, secrets: map[string]*v1.Secret{}, links: links, values: map[string]string{},
		files: map[[2]string]string{},
	}
	if err := r.envFrom(ctx); err != nil {
		return nil, err
	}
	if err := r.env(ctx); err != nil {
		return nil, err
	}
	out := &Output{}
	if out.Command, out.Args, err = CommandLine(in.Meter, in.Container, r.values, links); err != nil {
		return nil, err
	}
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
	configMaps  map[string]*v1.ConfigMap
	secrets     map[string]*v1.Secret
	cachedBytes int
	// files caches the env files read so far, by volume and path.
	files map[[2]string]string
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
			m, err := read(ctx, r, from.ConfigMapRef.Name, from.ConfigMapRef.Optional, r.configMaps, r.Objects.ConfigMap)
			if err != nil {
				return err
			}
			if m != nil {
				takeAll(r, from.Prefix, m.Data)
			}
		case from.SecretRef != nil:
			s, err := read(ctx, r, from.SecretRef.Name, from.SecretRef.Optional, r.secrets, r.Objects.Secret)
			if err != nil {
				return err
			}
			if s != nil {
				takeAll(r, from.Prefix, s.Data)
			}
		}
		if err := r.Meter.Err(); err != nil {
			return fmt.Errorf("envFrom[%d]: %w", i, err)
		}
	}
	return nil
}

// takeAll stops when the meter fails.
func takeAll[V string | []byte](r *resolver, prefix string, data map[string]V) {
	for _, key := range slices.Sorted(maps.Keys(data)) {
		if r.Meter.Add(variableBytes+len(prefix)+len(key)+len(data[key])) != nil {
			return
		}
		r.set(prefix+key, string(data[key]))
	}
}

// env adds the container's env entries. A literal value can reference any earlier variable, including one of the same name.
func (r *resolver) env(ctx context.Context) error {
	for i := range r.Container.Env {
		v := &r.Container.Env[i]
		value, found, err := r.variable(ctx, v)
		if r.Meter.Err() != nil {
			return fmt.Errorf("env[%d] (%.100s): %w", i, v.Name, err)
		}
		if err != nil {
			return err
		}
		if found {
			r.set(v.Name, value)
		}
	}
	return nil
}

// variable resolves and counts one env entry. found is false if an optional source is missing.
func (r *resolver) variable(ctx context.Context, v *v1.EnvVar) (value string, found bool, err error) {
	if err := r.Meter.Add(variableBytes + len(v.Name)); err != nil {
		return "", false, err
	}
	if v.Value != "" || v.ValueFrom == nil {
		value, err = Expand(r.Meter, v.Value, r.values, r.links)
		return value, true, err
	}
	if value, found, err = r.valueFrom(ctx, v.ValueFrom); err != nil {
		return "", false, err
	}
	return value, found, r.Meter.Add(len(value))
}
