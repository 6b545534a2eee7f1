// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/moby/sys/mountinfo"

	nfspb "github.com/tombolo-dev/tombolo/internal/feature/nfs/pb"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
)

// Inspect reports the machine's NFSv4 client identity.
func (*Service) Inspect(context.Context, *nfspb.InspectRequest) (*nfspb.InspectResponse, error) {
	id, err := clientID(os.DirFS("/"))
	if err != nil {
		return nil, grpcutil.ToStatus(fmt.Errorf("reading the mount table: %w", err))
	}
	return &nfspb.InspectResponse{ClientId: id}, nil
}

// clientID returns the hostname and a digest of the optional uniquifier, from which Linux builds the client identity (see
// Documentation/filesystems/nfs/client-identifier.rst). It returns "" without an NFSv4 mount, which may also be a CSI driver's.
func clientID(system fs.FS) (string, error) {
	table, err := system.Open("proc/self/mountinfo")
	if err != nil {
		return "", err
	}
	defer table.Close()
	mounts, err := mountinfo.GetMountsFromReader(table, mountinfo.FSTypeFilter("nfs4"))
	if err != nil || len(mounts) == 0 {
		return "", err
	}
	setting := func(path string) string {
		value, _ := fs.ReadFile(system, path) // an unset value is missing, empty or "(null)"
		return strings.TrimSuffix(strings.TrimSpace(string(value)), "(null)")
	}
	hostname := setting("proc/sys/kernel/hostname")
	uniquifier := cmp.Or(setting("sys/fs/nfs/net/nfs_client/identifier"), setting("sys/module/nfs/parameters/nfs4_unique_id"))
	if uniquifier == "" {
		return hostname, nil
	}
	digest := sha256.Sum256([]byte(uniquifier))
	return fmt.Sprintf("%s/%x", hostname, digest[:6]), nil
}
