// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package bytesize parses the sizes that users enter.
package bytesize

import (
	"errors"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
)

// Parse parses a byte quantity. It rejects the suffix "m", which means milli in Kubernetes but is usually a typo for mega.
func Parse(text string) (resource.Quantity, error) {
	if strings.HasSuffix(text, "m") {
		return resource.Quantity{}, errors.New("the suffix m means milli: use M or Mi")
	}
	return resource.ParseQuantity(text)
}
