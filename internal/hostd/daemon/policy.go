// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package daemon

import (
	"fmt"
	"log/slog"

	"github.com/tombolo-dev/tombolo/internal/host/policy"
	"github.com/tombolo-dev/tombolo/internal/hostd"
)

// loadPolicy loads --policy or the default file. It returns nil if the machine has neither.
func (o *Options) loadPolicy(logger *slog.Logger) (*policy.Policy, error) {
	file := hostd.FindPolicy(o.SystemRoot, o.PolicyFile)
	if file == "" {
		o.loadedPolicy.Store(nil)
		logger.Info("No host policy exists; pods are unrestricted", "policy", hostd.DefaultPolicyFile)
		return nil, nil
	}
	rules, err := o.Stack.LoadPolicy(file)
	if err != nil && o.PolicyFile != "" {
		return nil, fmt.Errorf("--policy: %w", err)
	}
	if err != nil {
		return nil, err
	}
	o.loadedPolicy.Store(&file)
	logger.Info("Loaded host policy", "policy", file)
	return rules, nil
}
