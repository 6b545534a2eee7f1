// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package validate

import (
	"cmp"
	"fmt"
	"regexp"

	"github.com/containerd/errdefs"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/tombolo-dev/tombolo/internal/host"
)

// idPattern matches API server UUIDs, static pod hashes and container IDs.
var idPattern = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9_-]{0,127}$`)

// UID validates a pod UID.
func UID(uid types.UID) error { return checkID("pod UID", string(uid)) }

// ContainerID validates a container ID.
func ContainerID(id string) error { return checkID("container id", id) }

// Label validates a name that must be a DNS label, such as a namespace, container or volume name. what names it in the error.
func Label(what, name string) error { return checkName(what, name, validation.IsDNS1123Label) }

// ContainerName validates the name of a container in the runtime, which may have a suffix after a dot.
func ContainerName(name string) error {
	return checkName("container", name, validation.IsDNS1123Subdomain)
}

// PersistentVolumeName validates the name of a PersistentVolume.
func PersistentVolumeName(name string) error {
	return checkName("PersistentVolume", name, validation.IsDNS1123Subdomain)
}

// Pod validates the UID, namespace and name of a pod, and returns the first error.
func Pod(pod host.Pod) error {
	return cmp.Or(UID(pod.UID), Label("namespace", pod.Namespace), checkName("pod", pod.Name, validation.IsDNS1123Subdomain))
}

func checkID(what, id string) error {
	if !idPattern.MatchString(id) {
		return fmt.Errorf("invalid %s %q: %w", what, id, errdefs.ErrInvalidArgument)
	}
	return nil
}

func checkName(what, name string, rule func(string) []string) error {
	if problems := rule(name); len(problems) > 0 {
		return fmt.Errorf("%s name %q: %s: %w", what, name, problems[0], errdefs.ErrInvalidArgument)
	}
	return nil
}
