// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"syscall"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/budget"
	"github.com/tombolo-dev/tombolo/lifecycle/podenv"
)

// subPathLimit is Linux's PATH_MAX.
var subPathLimit = budget.Limit{Bytes: 4096, Err: errors.New("subPathExpr expands to more than 4096 bytes: use shorter variables")}

// subPath returns a mount's validated subPath or expanded subPathExpr, or "" if it has none. Error messages match the kubelet's.
func subPath(mount *v1.VolumeMount, env func() map[string]string) (string, error) {
	part := mount.SubPath
	if mount.SubPathExpr != "" {
		var err error
		if part, err = expand(mount.SubPathExpr, env()); err != nil {
			return "", err
		}
	}
	switch {
	case path.IsAbs(part):
		return "", fmt.Errorf("error SubPath `%s` must not be an absolute path", part)
	case slices.Contains(strings.Split(part, "/"), ".."):
		return "", fmt.Errorf("unable to provision SubPath `%s`: must not contain '..'", part)
	default:
		return part, nil
	}
}

// expand expands $(NAME) references. A missing or empty variable is an error.
func expand(expr string, values map[string]string) (string, error) {
	var missing []string
	for _, name := range podenv.References(expr) {
		if values[name] == "" {
			missing = append(missing, name)
		}
	}
	if len(missing) > 0 {
		slices.Sort(missing)
		return "", fmt.Errorf("missing value for %s", strings.Join(slices.Compact(missing), ", "))
	}
	return podenv.Expand(subPathLimit.Meter(), expr, values)
}

// ensureSubPath prepares a subPath on the host. Most host errors are redacted, because they reveal the host's filesystem.
func (m *Manager) ensureSubPath(ctx context.Context, uid types.UID, v *v1.Volume, want host.SubPath) (string, error) {
	want.Volume, want.Kind = v.Name, kindOf(v)
	if want.Kind != "" {
		want.HostPath = ""
	}
	hostPath, err := m.opts.Files.EnsureSubPath(ctx, uid, want)
	switch {
	case err == nil:
		return hostPath, nil
	case interrupted(ctx, err):
		return "", fmt.Errorf("preparing subPath for volumeMount %q of container %q: %w", v.Name, want.Container, err)
	case errdefs.IsAborted(err):
		return "", fmt.Errorf("failed to create subPath directory for volumeMount %q of container %q%s", v.Name, want.Container, storageCause(err))
	case errdefs.IsPermissionDenied(err): // denied by the host's policy; the user needs the reason
		return "", fmt.Errorf("failed to prepare subPath for volumeMount %q of container %q: %w", v.Name, want.Container, err)
	default:
		return "", fmt.Errorf("failed to prepare subPath for volumeMount %q of container %q%s", v.Name, want.Container, storageCause(err))
	}
}

// storageCause returns ": " and the storage's error in a host error, or "". Only the text crosses the link. Errors such as ENOTDIR are
// omitted, because a pod could probe the host's paths with a symlink.
func storageCause(err error) string {
	for _, errno := range []syscall.Errno{
		syscall.EACCES, syscall.EPERM, syscall.EROFS, syscall.ENOSPC, syscall.EDQUOT, syscall.ESTALE, syscall.EIO, syscall.ETIMEDOUT,
		syscall.ENAMETOOLONG, syscall.EMLINK,
	} {
		if cause := ": " + errno.Error(); strings.Contains(err.Error(), cause) {
			return cause
		}
	}
	return ""
}
