// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"fmt"
	"strings"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// CRI signal names start with signalPrefix and spell out "+" and "-".
const signalPrefix = "SIGNAL_"

var (
	signalToCRI   = strings.NewReplacer("+", "PLUS", "-", "MINUS")
	signalFromCRI = strings.NewReplacer("PLUS", "+", "MINUS", "-")
)

// stopSignal returns the container's lifecycle.stopSignal, or the runtime default if it is unset.
func stopSignal(c *v1.Container) (runtimeapi.Signal, error) {
	if c.Lifecycle == nil || c.Lifecycle.StopSignal == nil {
		return runtimeapi.Signal_SIGNAL_RUNTIME_DEFAULT, nil
	}
	name := string(*c.Lifecycle.StopSignal)
	n, ok := runtimeapi.Signal_value[signalPrefix+signalToCRI.Replace(name)]
	if !ok || !strings.HasPrefix(name, "SIG") {
		return 0, fmt.Errorf("lifecycle.stopSignal of container %q: unknown signal %q", c.Name, name)
	}
	return runtimeapi.Signal(n), nil
}

// signalName returns the API name of a CRI signal, or "" for the runtime default.
func signalName(s runtimeapi.Signal) string {
	if s == runtimeapi.Signal_SIGNAL_RUNTIME_DEFAULT {
		return ""
	}
	return signalFromCRI.Replace(strings.TrimPrefix(s.String(), signalPrefix))
}
