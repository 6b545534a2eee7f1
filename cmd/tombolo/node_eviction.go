// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/tombolo-dev/tombolo/cmd/tombolo/settings"
	"github.com/tombolo-dev/tombolo/internal/util/bytesize"
	"github.com/tombolo-dev/tombolo/lifecycle/evict"
	"github.com/tombolo-dev/tombolo/lifecycle/evict/pressure"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// evictionOptions are the kubelet's flags for node-pressure eviction and reserved resources.
type evictionOptions struct {
	hard, soft                   []string
	softGrace, minReclaim        map[string]string
	maxPodGrace                  int64
	transition                   time.Duration
	systemReserved, kubeReserved map[string]string
}

func (o *evictionOptions) addFlags(fs *pflag.FlagSet) {
	defaults := evict.DefaultPolicy()
	var hard []string
	for _, t := range defaults.Thresholds {
		hard = append(hard, string(t.Signal)+"<"+pressure.FormatAmount(t.Value))
	}
	fs.StringSliceVar(&o.hard, "eviction-hard", hard, "thresholds on the host's eviction signals at which pods are evicted immediately; a "+
		"value replaces all default thresholds, and \"\" disables hard eviction")
	fs.StringSliceVar(&o.soft, "eviction-soft", nil, "thresholds at which pods are evicted after --eviction-soft-grace-period, e.g. memory.available<1.5Gi")
	for _, name := range []string{"eviction-hard", "eviction-soft"} { // a KubeletConfiguration has them as maps
		fs.Lookup(name).Annotations = map[string][]string{settings.PairSeparator: {"<"}}
	}
	fs.StringToStringVar(&o.softGrace, "eviction-soft-grace-period", nil, "how long each soft threshold must be met before pods are evicted, e.g. memory.available=1m30s")
	fs.Int64Var(&o.maxPodGrace, "eviction-max-pod-grace-period", 0, "maximum termination grace period, in seconds, of pods evicted for "+
		"a soft threshold; 0 means 1 second, and a negative value means no limit")
	fs.StringToStringVar(&o.minReclaim, "eviction-minimum-reclaim", nil, "how far each signal must rise above its threshold before eviction stops, e.g. imagefs.available=2Gi")
	fs.DurationVar(&o.transition, "eviction-pressure-transition-period", defaults.TransitionPeriod, "how long a pressure condition stays true after its thresholds were last met")
	fs.StringToStringVar(&o.systemReserved, "system-reserved", nil, "resources of the host that are not allocatable to pods because the system uses them, e.g. cpu=200m,memory=500Mi,ephemeral-storage=1Gi")
	fs.StringToStringVar(&o.kubeReserved, "kube-reserved", nil, "resources of the host that are not allocatable to pods because containerd and Tombolo use them, e.g. cpu=100m,memory=200Mi")
}

func (o *evictionOptions) validate() (*evict.Policy, []error) {
	hard, hardProblems := parseThresholds("eviction-hard", o.hard)
	soft, softProblems := parseThresholds("eviction-soft", o.soft)
	graces, graceProblems := parseBySignal("eviction-soft-grace-period", o.softGrace, parseSoftGrace)
	reclaims, reclaimProblems := parseBySignal("eviction-minimum-reclaim", o.minReclaim, pressure.ParseAmount)
	system, systemProblems := parseReserved("system-reserved", o.systemReserved)
	kube, kubeProblems := parseReserved("kube-reserved", o.kubeReserved)
	problems := slices.Concat(hardProblems, softProblems, graceProblems, reclaimProblems, systemProblems, kubeProblems,
		errorIf(o.transition < 0, "--eviction-pressure-transition-period %s: must not be negative", o.transition))
	for i := range soft {
		signal := soft[i].Signal
		_, ok := graces[signal]
		problems = append(problems, errorIf(!ok && len(graceProblems) == 0,
			"--eviction-soft %s has no grace period: set --eviction-soft-grace-period, e.g. %s=1m30s", signal, signal)...)
		soft[i].GracePeriod = graces[signal]
	}
	policy := &evict.Policy{
		Thresholds: slices.Concat(hard, soft), MaxPodGracePeriod: podrules.Seconds(o.maxPodGrace), TransitionPeriod: o.transition,
		SystemReserved: system, KubeReserved: kube,
	}
	if o.maxPodGrace < 0 {
		policy.MaxPodGracePeriod = -time.Second
	}
	for i := range policy.Thresholds {
		policy.Thresholds[i].MinReclaim = reclaims[policy.Thresholds[i].Signal]
	}
	return policy, problems
}

// parseThresholds parses signal<value expressions. As for the kubelet, the last one for a signal wins, and 0% or 100% disables it.
func parseThresholds(flag string, expressions []string) (thresholds []evict.Threshold, problems []error) {
	values := map[string]string{}
	for _, expression := range expressions {
		if signal, value, ok := strings.Cut(expression, "<"); ok {
			values[strings.TrimSpace(signal)] = strings.TrimSpace(value)
		} else if strings.TrimSpace(expression) != "" {
			problems = append(problems, fmt.Errorf("--%s %q: must be signal<value, e.g. memory.available<100Mi; quote it for the shell", flag, expression))
		}
	}
	amounts, invalid := parseBySignal(flag, values, pressure.ParseAmount)
	for _, signal := range slices.Sorted(maps.Keys(amounts)) {
		if a := amounts[signal]; !a.Quantity.IsZero() || a.Fraction > 0 && a.Fraction < 1 {
			thresholds = append(thresholds, evict.Threshold{Signal: signal, Value: a})
		}
	}
	return thresholds, append(problems, invalid...)
}

// parseBySignal parses a map whose keys are eviction signals.
func parseBySignal[T any](flag string, values map[string]string, parse func(string) (T, error)) (out map[evict.Signal]T, problems []error) {
	out = map[evict.Signal]T{}
	for _, key := range slices.Sorted(maps.Keys(values)) {
		signal, err := pressure.ParseSignal(key)
		if err != nil {
			problems = append(problems, fmt.Errorf("--%s %q: %w", flag, key, err))
		} else if out[signal], err = parse(values[key]); err != nil {
			problems = append(problems, fmt.Errorf("--%s %s: %q: %w", flag, signal, values[key], err))
		}
	}
	return out, problems
}

func parseSoftGrace(text string) (time.Duration, error) {
	if grace, err := time.ParseDuration(text); err == nil && grace >= 0 {
		return grace, nil
	}
	return 0, errors.New("must be a duration that is not negative, e.g. 1m30s")
}

// parseReserved parses --system-reserved or --kube-reserved. It accepts the kubelet's pid entry, which is not part of allocatable.
func parseReserved(flag string, values map[string]string) (reserved v1.ResourceList, problems []error) {
	reserved = v1.ResourceList{}
	for _, key := range slices.Sorted(maps.Keys(values)) {
		name, parse := v1.ResourceName(key), bytesize.Parse
		if name == v1.ResourceCPU {
			parse = resource.ParseQuantity
		}
		quantity, err := parse(values[key])
		switch {
		case !slices.Contains([]v1.ResourceName{v1.ResourceCPU, v1.ResourceMemory, v1.ResourceEphemeralStorage, "pid"}, name):
			problems = append(problems, fmt.Errorf("--%s %q: must be cpu, memory, ephemeral-storage or pid", flag, key))
		case err != nil || quantity.Sign() < 0 || quantity.CmpInt64(1<<52) > 0:
			problems = append(problems, fmt.Errorf("--%s %s=%q: must be a quantity that is not negative, e.g. cpu=200m or memory=500Mi", flag, name, values[key]))
		default:
			reserved[name] = quantity
		}
	}
	return reserved, problems
}
