// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	kubeletapis "k8s.io/kubelet/pkg/apis"

	"github.com/tombolo-dev/tombolo/internal/util/nodelabel"
)

const (
	// maxUses bounds the keys that a token records in the Secret.
	maxUses = 1000
	// maxLabelBytes bounds the labels, which the host's certificate repeats.
	maxLabelBytes = 2048
	// annotationPoolLabels lists the keys of the pool's own Node labels, separated by commas. The chart sets it on the Secret.
	annotationPoolLabels = "tombolo.dev/pool-labels"
)

// builtInLabels are the labels outside tombolo.dev that every Tombolo node sets.
var builtInLabels = []string{
	v1.LabelHostname, v1.LabelOSStable, v1.LabelArchStable, kubeletapis.LabelOS, kubeletapis.LabelArch,
	v1.LabelNodeExcludeBalancers, "node.kubernetes.io/exclude-disruption",
}

// TokenLimit restricts a token to a number of hosts, or to hosts whose Nodes get certain labels.
type TokenLimit struct {
	Version string `json:"version"`
	// Hash replaces Token.Hash, so that a reader that ignores the limit cannot accept the token.
	Hash []byte `json:"hash"`
	// Uses is 0 for any number of hosts.
	Uses int `json:"uses"`
	// Keys are the hashes of the public keys that count toward Uses, once per claim. Each can repeat the join of an active claim.
	Keys   [][]byte          `json:"keys,omitempty"`
	Labels map[string]string `json:"labels,omitempty"`
	// Machine is the name of the machine that the autoscaler created the token for.
	Machine string `json:"machine,omitempty"`
}

// Check validates the values of --uses and --labels.
func (l TokenLimit) Check() error {
	problems := nodelabel.Check("labels", l.Labels)
	for _, key := range slices.Sorted(maps.Keys(l.Labels)) {
		if slices.Contains(builtInLabels, key) || nodelabel.InDomain(key, "tombolo.dev") && key != nodelabel.Site {
			problems = append(problems, fmt.Errorf("--labels %q: this label is reserved for Tombolo: use another key", key))
		}
	}
	if size := len(labels.Set(l.Labels).String()); size > maxLabelBytes {
		problems = append(problems, fmt.Errorf("--labels: must be at most %d bytes, not %d: set further labels with kubectl", maxLabelBytes, size))
	}
	if l.Uses < 0 || l.Uses > maxUses {
		problems = append(problems, fmt.Errorf("--uses %d: must be between 1 and %d, or 0 for no limit", l.Uses, maxUses))
	}
	return errors.Join(problems...)
}

// Token returns the record of a new token. Without uses and labels it has no limit.
func (l TokenLimit) Token(expires time.Time) Token {
	if l.Uses == 0 && len(l.Labels) == 0 {
		return Token{Expires: expires}
	}
	return Token{Expires: expires, Limit: &l}
}

// checkPoolLabels returns an error if the pool of secret sets one of the labels itself.
func (l TokenLimit) checkPoolLabels(secret *v1.Secret) error {
	for key := range strings.SplitSeq(secret.Annotations[annotationPoolLabels], ",") {
		if _, ok := l.Labels[key]; ok {
			return fmt.Errorf("--labels %q: the pool sets this label on all its Nodes: use another key, or remove it from the chart's values: %w",
				key, errdefs.ErrInvalidArgument)
		}
	}
	return nil
}
