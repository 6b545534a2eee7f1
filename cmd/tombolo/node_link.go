// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"time"

	"github.com/spf13/pflag"

	"github.com/tombolo-dev/tombolo/internal/protocol/liveness"
)

// linkOptions are the flags that apply to every kind of link between machines.
type linkOptions struct {
	timeout time.Duration
}

func (o *linkOptions) addFlags(fs *pflag.FlagSet) {
	fs.DurationVar(&o.timeout, "link-timeout", liveness.DefaultTimeout, "how long both ends keep a link on which nothing arrives, from 15s to 1h. The connections of pods survive a shorter outage; the Node is NotReady after 15s regardless (tls://, ssh://, reverse://, --pool)")
}

func (o *linkOptions) check() []error {
	if err := liveness.CheckTimeout(o.timeout); err != nil {
		return []error{fmt.Errorf("--link-timeout %s: %w", o.timeout, err)}
	}
	return nil
}
