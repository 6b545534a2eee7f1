// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/tombolo-dev/tombolo/lifecycle/evict/pressure"
)

func TestEvictionFlags(t *testing.T) {
	for args, tc := range map[string]struct{ want, problem string }{
		"":                 {want: "imagefs.available<15% imagefs.inodesFree<5% memory.available<100Mi nodefs.available<10% nodefs.inodesFree<5%"},
		"--eviction-hard=": {},
		"--eviction-hard=memory.available<1.5Gi,nodefs.available<0%,imagefs.available<100% --eviction-hard=pid.available<7.5%": {
			want: "memory.available<1536Mi pid.available<7.5%",
		},
		"--eviction-hard= --eviction-soft=memory.available<1Gi --eviction-soft-grace-period=memory.available=90s --eviction-minimum-reclaim=memory.available=5%": {
			want: "memory.available<1Gi for 1m30s +5%",
		},
		"--eviction-hard=memory.available":                 {problem: "must be signal<value"},
		"--eviction-hard=memory<1Gi":                       {problem: `--eviction-hard "memory": unknown signal; use one of`},
		"--eviction-hard=nodefs.available<101%":            {problem: "percentage from 0% to 100%"},
		"--eviction-hard=memory.available<100m":            {problem: "m means milli"},
		"--eviction-soft=memory.available<1Gi":             {problem: "set --eviction-soft-grace-period"},
		"--eviction-soft-grace-period=memory.available=90": {problem: "must be a duration"},
		"--system-reserved=gpu=1":                          {problem: `--system-reserved "gpu": must be cpu`},
		"--kube-reserved=cpu=-1":                           {problem: "--kube-reserved cpu"},
	} {
		var o evictionOptions
		fs := pflag.NewFlagSet("node", pflag.ContinueOnError)
		o.addFlags(fs)
		relaxLists(fs)
		if err := fs.Parse(strings.Fields(args)); err != nil {
			t.Fatal(err)
		}
		policy, problems := o.validate()
		if err := errors.Join(problems...); err != nil || tc.problem != "" {
			if tc.problem == "" || !strings.Contains(fmt.Sprint(err), tc.problem) {
				t.Errorf("%s: error %v, want %q", args, err, tc.problem)
			}
			continue
		}
		var got []string
		for _, threshold := range policy.Thresholds {
			got = append(got, string(threshold.Signal)+"<"+pressure.FormatAmount(threshold.Value))
			if threshold.GracePeriod > 0 {
				got = append(got, "for", threshold.GracePeriod.String(), "+"+pressure.FormatAmount(threshold.MinReclaim))
			}
		}
		if got := strings.Join(got, " "); got != tc.want {
			t.Errorf("%s: got %q, want %q", args, got, tc.want)
		}
	}
}
