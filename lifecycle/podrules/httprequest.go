// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podrules

import (
	"cmp"
	"errors"
	"fmt"
	"net/textproto"
	"slices"
	"strconv"
	"strings"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/host"
)

// The kubelet's User-Agent values. Applications and their logs use them to distinguish probes from user traffic.
const (
	probeUserAgent = "kube-probe/1.37"
	hookUserAgent  = "kube-lifecycle/1.37"
)

var errNoPodIP = errors.New("the pod has no IP address and the action does not set host")

// ProbeHTTPRequest builds the request of an httpGet probe, which unlike a hook may use HTTP/2. An error names the field to fix
// and is InvalidArgument, unless the cause is that the pod has no IP address yet.
func ProbeHTTPRequest(pod *v1.Pod, container *v1.Container, action *v1.HTTPGetAction, podIP string) (*host.HTTPRequest, error) {
	req, err := httpRequest(pod, container, action, podIP, probeUserAgent)
	if err == nil && action.Protocol != nil && *action.Protocol == v1.HTTPProtocolHTTP2 && req.Scheme == "http" {
		req.Scheme = host.SchemeH2C
	}
	return req, err
}

// ProbeTCPRequest builds the request of a tcpSocket probe. Errors are as for ProbeHTTPRequest.
func ProbeTCPRequest(pod *v1.Pod, container *v1.Container, action *v1.TCPSocketAction, podIP string) (*host.TCPRequest, error) {
	address, port, err := target(container, action.Host, action.Port, podIP)
	if err != nil {
		return nil, actionError(pod, container, "tcpSocket", err)
	}
	return &host.TCPRequest{Host: address, Port: port}, nil
}

// ProbeGRPCRequest builds the health check request of a grpc probe. Errors are as for ProbeHTTPRequest.
func ProbeGRPCRequest(pod *v1.Pod, container *v1.Container, action *v1.GRPCAction, podIP string) (*host.GRPCRequest, error) {
	address, port, err := target(container, "", intstr.FromInt32(action.Port), podIP)
	if err != nil {
		return nil, actionError(pod, container, "grpc", err)
	}
	return &host.GRPCRequest{
		Host: address, Port: port, UserAgent: probeUserAgent, TLS: action.Mode != nil && *action.Mode == v1.GRPCProbeModeTLS,
		Service: ptr.Deref(action.Service, ""),
	}, nil
}

func httpRequest(
	pod *v1.Pod, container *v1.Container, action *v1.HTTPGetAction, podIP, userAgent string,
) (*host.HTTPRequest, error) {
	address, port, err := target(container, action.Host, action.Port, podIP)
	if err != nil {
		return nil, actionError(pod, container, "httpGet", err)
	}
	return &host.HTTPRequest{
		Scheme: cmp.Or(strings.ToLower(string(action.Scheme)), "http"), Host: address, Port: port, Path: action.Path,
		Headers: headers(action.HTTPHeaders, userAgent),
	}, nil
}

// headers returns the given headers, preserving order and duplicates, followed by defaults for User-Agent and Accept if they are
// missing. If the first Accept header is empty, all Accept headers are dropped.
func headers(given []v1.HTTPHeader, userAgent string) []host.Header {
	out := make([]host.Header, 0, len(given)+2)
	for _, h := range given {
		out = append(out, host.Header(h))
	}
	named := func(name string) func(host.Header) bool {
		return func(h host.Header) bool { return textproto.CanonicalMIMEHeaderKey(h.Name) == name }
	}
	if !slices.ContainsFunc(out, named("User-Agent")) {
		out = append(out, host.Header{Name: "User-Agent", Value: userAgent})
	}
	switch at := slices.IndexFunc(out, named("Accept")); {
	case at < 0:
		out = append(out, host.Header{Name: "Accept", Value: "*/*"})
	case out[at].Value == "":
		out = slices.DeleteFunc(out, named("Accept"))
	}
	return out
}

// target resolves the address and port of a probe or hook action.
func target(container *v1.Container, address string, port intstr.IntOrString, podIP string) (string, int32, error) {
	number, err := portNumber(container, port)
	if err != nil {
		return "", 0, err
	}
	address = cmp.Or(address, podIP)
	if address == "" {
		return "", 0, errNoPodIP
	}
	return address, number, nil
}

// portNumber resolves a port. A string is looked up among the container's port names first, then parsed as a number.
func portNumber(container *v1.Container, port intstr.IntOrString) (int32, error) {
	number := int64(port.IntVal)
	if port.Type == intstr.String {
		for i := range container.Ports {
			if container.Ports[i].Name == port.StrVal {
				return container.Ports[i].ContainerPort, nil
			}
		}
		var err error
		if number, err = strconv.ParseInt(port.StrVal, 10, 32); err != nil {
			return 0, fmt.Errorf("%w: port %q is neither the name of a port of the container nor a number",
				errdefs.ErrInvalidArgument, port.StrVal)
		}
	}
	if number < 1 || number > 65535 {
		return 0, fmt.Errorf("%w: port %d is not between 1 and 65535", errdefs.ErrInvalidArgument, number)
	}
	return int32(number), nil
}

func actionError(pod *v1.Pod, container *v1.Container, field string, err error) error {
	return fmt.Errorf("%s of container %q in pod \"%s/%s\": %w", field, container.Name, pod.Namespace, pod.Name, err)
}
