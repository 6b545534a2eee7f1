// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pressure

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/tombolo-dev/tombolo/lifecycle/evict"
)

// ParseSignal returns the signal with that name. The containerfs signals are valid but never read: the kubelet replaces their
// thresholds with those of imagefs or nodefs as well.
func ParseSignal(name string) (evict.Signal, error) {
	signal := evict.Signal(name)
	if _, ok := signalKinds[signal]; ok || name == "containerfs.available" || name == "containerfs.inodesFree" {
		return signal, nil
	}
	var names []string
	for _, known := range slices.Sorted(maps.Keys(signalKinds)) {
		names = append(names, string(known))
	}
	return "", fmt.Errorf("unknown signal; use one of %s", strings.Join(names, ", "))
}

// ParseAmount parses a quantity or a percentage.
func ParseAmount(text string) (evict.Amount, error) {
	invalid := errors.New("must be a quantity such as 500Mi, or a percentage from 0% to 100%")
	if number, ok := strings.CutSuffix(text, "%"); ok {
		percent, err := strconv.ParseFloat(number, 64)
		if err != nil || math.IsNaN(percent) || percent < 0 || percent > 100 {
			return evict.Amount{}, invalid
		}
		return evict.Amount{Fraction: percent / 100}, nil
	}
	amount, err := resource.ParseQuantity(text)
	switch {
	case err != nil || amount.Sign() < 0 || amount.CmpInt64(1<<62) > 0:
		return evict.Amount{}, invalid
	case strings.HasSuffix(text, "m"):
		return evict.Amount{}, errors.New("the suffix m means milli: use M or Mi")
	}
	return evict.Amount{Quantity: amount}, nil
}

// FormatAmount is the inverse of ParseAmount.
func FormatAmount(a evict.Amount) string {
	if !a.Quantity.IsZero() {
		return a.Quantity.String()
	}
	return strconv.FormatFloat(a.Fraction*100, 'f', -1, 32) + "%"
}
