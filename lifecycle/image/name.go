// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"fmt"
	"strings"

	"github.com/distribution/reference"
	v1 "k8s.io/api/core/v1"
)

const defaultTag = "latest"

// withDefaultTag validates an image name and appends ":latest" if it has neither tag nor digest. It does not add a registry,
// because the runtime resolves short names.
func withDefaultTag(image string) (string, error) {
	named, err := reference.ParseNormalizedNamed(image)
	if err != nil {
		return "", fmt.Errorf("couldn't parse image name %q: %w", image, err)
	}
	if reference.IsNameOnly(named) {
		return image + ":" + defaultTag, nil
	}
	return image, nil
}

// pullPolicy returns the container's imagePullPolicy, or the API server's default if it is unset.
func pullPolicy(container *v1.Container, imageWithTag string) v1.PullPolicy {
	switch {
	case container.ImagePullPolicy != "":
		return container.ImagePullPolicy
	case strings.HasSuffix(imageWithTag, ":"+defaultTag):
		return v1.PullAlways
	default:
		return v1.PullIfNotPresent
	}
}
