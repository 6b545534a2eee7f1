// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podenv

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"strconv"
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// masterService is the API server's Service, whose variables every pod receives.
const masterService = "kubernetes"

// serviceVariables returns the environment variables for the API server's Service and, with enableServiceLinks, for those in
// the pod's namespace. A static pod does not wait for Services to sync; it gets whatever is already cached.
func serviceVariables(ctx context.Context, in Input) (map[string]string, error) {
	if !cri.Static(in.Pod) {
		return listServiceVariables(ctx, in)
	}
	noWait, cancel := context.WithCancel(ctx)
	cancel()
	variables, err := listServiceVariables(noWait, in)
	if err != nil && ctx.Err() == nil && in.Meter.Err() == nil {
		return map[string]string{}, nil
	}
	return variables, err
}

func listServiceVariables(ctx context.Context, in Input) (map[string]string, error) {
	pod, out := in.Pod, map[string]string{}
	set := func(name, value string) {
		if in.Meter.Add(variableBytes+len(name)+len(value)) == nil {
			out[name] = value
		}
	}
	of := func(namespace string, wanted func(*v1.Service) bool) error {
		services, err := in.Objects.Services(ctx, namespace)
		if err != nil {
			return err
		}
		for _, s := range services {
			if wanted(s) {
				addServiceVariables(set, s)
			}
			if err := in.Meter.Err(); err != nil {
				return fmt.Errorf("enableServiceLinks: namespace %q has too many Services, so set it to false: %w", namespace, err)
			}
		}
		return nil
	}
	if err := of(v1.NamespaceDefault, func(s *v1.Service) bool { return s.Name == masterService }); err != nil {
		return nil, err
	}
	if !ptr.Deref(pod.Spec.EnableServiceLinks, v1.DefaultEnableServiceLinks) {
		return out, nil
	}
	// A Service in the pod's namespace overrides default/kubernetes if it has the same name.
	return out, of(pod.Namespace, func(*v1.Service) bool { return true })
}

// addServiceVariables adds the variables of one Service, unless it has no cluster IP or no ports.
func addServiceVariables(set func(name, value string), s *v1.Service) {
	ip := s.Spec.ClusterIP
	if ip == "" || ip == v1.ClusterIPNone || len(s.Spec.Ports) == 0 {
		return
	}
	name := variableName(s.Name)
	set(name+"_SERVICE_HOST", ip)
	set(name+"_SERVICE_PORT", strconv.Itoa(int(s.Spec.Ports[0].Port)))
	for i := range s.Spec.Ports {
		p := &s.Spec.Ports[i]
		number := strconv.Itoa(int(p.Port))
		if p.Name != "" {
			set(name+"_SERVICE_PORT_"+variableName(p.Name), number)
		}
		protocol := string(cmp.Or(p.Protocol, v1.ProtocolTCP))
		url := strings.ToLower(protocol) + "://" + net.JoinHostPort(ip, number)
		if i == 0 {
			set(name+"_PORT", url)
		}
		link := name + "_PORT_" + number + "_" + strings.ToUpper(protocol)
		set(link, url)
		set(link+"_PROTO", strings.ToLower(protocol))
		set(link+"_PORT", number)
		set(link+"_ADDR", ip)
	}
}

func variableName(s string) string { return strings.ToUpper(strings.ReplaceAll(s, "-", "_")) }
