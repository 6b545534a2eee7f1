// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package userns

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"path/filepath"
	"strconv"
	"strings"
	"sync"

	"github.com/containerd/errdefs"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/fsutil"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/poddir"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/validate"
	"github.com/tombolo-dev/tombolo/internal/rootdir"
)

// Allocator assigns ID ranges to pods. It is safe for concurrent use.
type Allocator struct {
	Dirs *poddir.Manager
	// ReadSystemFile returns the content of a file such as "etc/subuid", or nil if it cannot be read.
	ReadSystemFile func(path string) []byte

	mu sync.Mutex // serializes allocations; taken after the pod's lock
}

// subordinateUsers are the users whose subordinate IDs pods get, in order of preference.
var subordinateUsers = []string{"tombolo", "kubelet"}

// idMappings is the content of a pod's userns file, in the kubelet's format.
type idMappings struct {
	UIDs []idMapping `json:"uidMappings"`
	GIDs []idMapping `json:"gidMappings"`
}

type idMapping struct {
	HostID      uint32 `json:"hostId"`
	ContainerID uint32 `json:"containerId"`
	Length      uint32 `json:"length"`
}

// EnsureIDRange returns the pod's range, and allocates the lowest free one if it has none. Removing the pod directory frees it.
func (a *Allocator) EnsureIDRange(_ context.Context, uid types.UID) (host.IDRange, error) {
	if err := validate.UID(uid); err != nil {
		return host.IDRange{}, err
	}
	defer a.Dirs.Lock(uid)()
	a.mu.Lock()
	defer a.mu.Unlock()
	ids, err := a.readIDRange(uid)
	switch {
	case err == nil:
		return ids, nil
	case !errors.Is(err, fs.ErrNotExist):
		return host.IDRange{}, fmt.Errorf("reading the ID range of pod %s: %w", uid, err)
	}
	taken, err := a.takenIDs()
	if err != nil {
		return host.IDRange{}, err
	}
	all, err := a.pool()
	if err != nil {
		return host.IDRange{}, err
	}
	for first := uint64(all.First); first < uint64(all.First)+uint64(all.Length); first += host.IDsPerPod {
		ids := host.IDRange{First: uint32(first), Length: host.IDsPerPod} //nolint:gosec // checkIDs bounds First+Length
		if taken[ids.First] {
			continue
		}
		if err := a.writeIDRange(uid, ids); err != nil {
			return host.IDRange{}, fmt.Errorf("recording the ID range of pod %s: %w", uid, err)
		}
		return ids, nil
	}
	return host.IDRange{}, fmt.Errorf("all %d user namespace ID ranges are in use: %w", all.Length/host.IDsPerPod, errdefs.ErrResourceExhausted)
}

// takenIDs returns the first ID of each allocated range.
func (a *Allocator) takenIDs() (map[uint32]bool, error) {
	pods, err := a.Dirs.List()
	if err != nil {
		return nil, err
	}
	taken := map[uint32]bool{}
	for _, uid := range pods {
		ids, err := a.readIDRange(uid)
		switch {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil: // skipping this pod could allocate its range twice
			return nil, fmt.Errorf("reading the ID range of pod %s: %w", uid, err)
		default:
			taken[ids.First] = true
		}
	}
	return taken, nil
}

func idRangePath(uid types.UID) string { return filepath.Join(poddir.Path(uid), poddir.UserNSFile) }

func (a *Allocator) readIDRange(uid types.UID) (host.IDRange, error) {
	content, err := a.Dirs.Root.ReadFile(idRangePath(uid))
	if err != nil {
		return host.IDRange{}, err
	}
	return parseIDRange(content)
}

// parseIDRange parses a userns file. It must hold one mapping, identical for UIDs and GIDs, that starts at container ID 0.
func parseIDRange(content []byte) (host.IDRange, error) {
	var mappings idMappings
	if err := json.Unmarshal(content, &mappings); err != nil {
		return host.IDRange{}, err
	}
	if len(mappings.UIDs) != 1 || len(mappings.GIDs) != 1 || mappings.UIDs[0] != mappings.GIDs[0] || mappings.UIDs[0].ContainerID != 0 {
		return host.IDRange{}, errors.New("a user namespace record must have one ID mapping, identical for UIDs and GIDs, that starts at container ID 0")
	}
	ids := host.IDRange{First: mappings.UIDs[0].HostID, Length: mappings.UIDs[0].Length}
	return ids, checkIDs(ids)
}

// checkIDs requires whole per-pod ranges. It excludes the first range (the host's IDs) and the last (which has the invalid ID -1).
func checkIDs(ids host.IDRange) error {
	end := uint64(ids.First) + uint64(ids.Length)
	switch {
	case ids.First < host.IDsPerPod || ids.First%host.IDsPerPod != 0:
		return fmt.Errorf("the first ID %d is not a positive multiple of %d", ids.First, host.IDsPerPod)
	case ids.Length == 0 || ids.Length%host.IDsPerPod != 0:
		return fmt.Errorf("the ID count %d is not a positive multiple of %d", ids.Length, host.IDsPerPod)
	case end > math.MaxUint32:
		return fmt.Errorf("the range ends at %d, beyond the highest valid ID", end)
	}
	return nil
}

func (a *Allocator) writeIDRange(uid types.UID, ids host.IDRange) error {
	mapping := []idMapping{{HostID: ids.First, Length: ids.Length}}
	temp := filepath.Join(poddir.Path(uid), rootdir.TempPrefix+poddir.UserNSFile)
	return fsutil.WriteJSON(a.Dirs.Root, idRangePath(uid), temp, idMappings{UIDs: mapping, GIDs: mapping})
}

// pool returns the IDs to allocate from: the subordinate IDs of the first of subordinateUsers that has any, or else, as with the
// kubelet, all IDs above the host's.
func (a *Allocator) pool() (host.IDRange, error) {
	users, groups := a.ReadSystemFile("etc/subuid"), a.ReadSystemFile("etc/subgid")
	for _, name := range subordinateUsers {
		uids, gids := parseSubordinates(users, name), parseSubordinates(groups, name)
		if len(uids) == 0 && len(gids) == 0 {
			continue
		}
		if len(uids) != 1 || len(gids) != 1 || uids[0] != gids[0] {
			return host.IDRange{}, fmt.Errorf("/etc/subuid and /etc/subgid must each have exactly one, identical range for user %q: %w", name, errdefs.ErrFailedPrecondition)
		}
		if err := checkIDs(uids[0]); err != nil {
			return host.IDRange{}, fmt.Errorf("invalid range for user %q in /etc/subuid: %w: %w", name, err, errdefs.ErrFailedPrecondition)
		}
		return uids[0], nil
	}
	return host.IDRange{First: host.IDsPerPod, Length: math.MaxUint32 - 2*host.IDsPerPod + 1}, nil
}

// parseSubordinates returns the ranges of a user in /etc/subuid or /etc/subgid.
func parseSubordinates(data []byte, user string) []host.IDRange {
	var out []host.IDRange
	for line := range bytes.Lines(data) {
		fields := strings.Split(strings.TrimSpace(string(line)), ":")
		if len(fields) != 3 || fields[0] != user {
			continue
		}
		first, errFirst := strconv.ParseUint(fields[1], 10, 32)
		length, errLength := strconv.ParseUint(fields[2], 10, 32)
		if errFirst == nil && errLength == nil {
			out = append(out, host.IDRange{First: uint32(first), Length: uint32(length)})
		}
	}
	return out
}
