// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"path/filepath"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/tombolo-dev/tombolo/internal/node/identity"
	"github.com/tombolo-dev/tombolo/internal/protocol/endpoint"
)

// usage joins problems into a usageError, or returns nil if there are none.
func usage(problems []error) error {
	if err := errors.Join(problems...); err != nil {
		return usageError{err}
	}
	return nil
}

// errorIf returns the formatted error if invalid is true. Like the check functions, it returns a slice for use with slices.Concat.
func errorIf(invalid bool, format string, args ...any) []error {
	if !invalid {
		return nil
	}
	return []error{fmt.Errorf(format, args...)}
}

func checkAbsolute(flag, path string) []error {
	return errorIf(!filepath.IsAbs(path), "--%s %q: must be an absolute path", flag, path)
}

func checkAtLeast(flag string, value, minimum int) []error {
	return errorIf(value < minimum, "--%s %d: must be at least %d", flag, value, minimum)
}

// checkListenAddress requires [address]:port. Port 0 lets the kernel choose a port.
func checkListenAddress(flag, address string) []error {
	host, port, err := net.SplitHostPort(address)
	_, portErr := strconv.ParseUint(port, 10, 16)
	return errorIf(err != nil || portErr != nil || host != "" && !endpoint.IsHost(host),
		"--%s %q: must be address:port or :port, with a port up to 65535", flag, address)
}

// checkFormat reports the messages of one of apimachinery's validation functions.
func checkFormat(flag, value string, messages []string) []error {
	return errorIf(len(messages) > 0, "--%s %q: %s", flag, value, strings.Join(messages, "; "))
}

// isWebAddress reports whether text is an http or https URL with a host and a valid port.
func isWebAddress(text string) bool {
	u, err := url.Parse(text)
	return err == nil && u.Hostname() != "" && (u.Scheme == "http" || u.Scheme == "https") && endpoint.IsPort(cmp.Or(u.Port(), "80"))
}

// parseNamespacedName parses the namespace/name of object.
func parseNamespacedName(flag, text, object string, optional bool) (types.NamespacedName, []error) {
	namespace, name, _ := strings.Cut(text, "/")
	invalid := (text != "" || !optional) && len(validation.IsDNS1123Label(namespace))+len(validation.IsDNS1123Subdomain(name)) > 0
	return types.NamespacedName{
		Namespace: namespace,
		Name:      name,
	}, errorIf(invalid, "--%s %q: must be namespace/name of %s", flag, text, object)
}

// checkServingSigner validates --serving-signer-name.
func checkServingSigner(name string) []error {
	err := identity.ValidateServingSigner(name)
	return errorIf(err != nil, "--serving-signer-name %q: %v", name, err)
}

// checkMetricsAddress validates --metrics-address, which is optional.
func checkMetricsAddress(address string) []error {
	if address == "" {
		return nil
	}
	return checkListenAddress("metrics-address", address)
}

// checkEndpoint validates the host:port of a node or a pool, which is optional.
func checkEndpoint(flag, address string) []error {
	_, err := endpoint.Parse(address)
	return errorIf(address != "" && err != nil, "--%s %w", flag, err)
}
