// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/containerd/errdefs"
	"golang.org/x/sys/unix"
	"google.golang.org/grpc"

	resolvconfpb "github.com/tombolo-dev/tombolo/internal/feature/resolvconf/pb"
	"github.com/tombolo-dev/tombolo/internal/host/lookup"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
)

// maxFileBytes is the size limit of a resolver configuration file.
const maxFileBytes = 1 << 20

// Service is the host's end.
type Service struct {
	resolvconfpb.UnimplementedResolvConfServiceServer
}

// Register adds the service to a server.
func (s *Service) Register(server grpc.ServiceRegistrar) {
	resolvconfpb.RegisterResolvConfServiceServer(server, s)
}

// Read returns the resolver directives of a file.
func (*Service) Read(ctx context.Context, r *resolvconfpb.ReadRequest) (*resolvconfpb.ReadResponse, error) {
	content, err := lookup.Once(ctx, "read the resolver configuration "+r.GetPath(), func() (string, error) { return readFile(r.GetPath()) })
	if err != nil {
		return nil, grpcutil.ToStatus(err)
	}
	return &resolvconfpb.ReadResponse{Content: directives(content)}, nil
}

// readFile reads a regular file. It inspects the file through O_PATH first, because opening a device or FIFO has side effects.
func readFile(path string) (string, error) {
	if !filepath.IsAbs(path) {
		return "", fmt.Errorf("path %q must be absolute: %w", path, errdefs.ErrInvalidArgument)
	}
	found, err := os.OpenFile(path, unix.O_PATH, 0)
	if err != nil {
		return "", fmt.Errorf("%w: %w", err, errdefs.ErrFailedPrecondition)
	}
	defer found.Close()
	info, err := found.Stat()
	if err != nil {
		return "", err
	}
	if !info.Mode().IsRegular() && !isNullDevice(info) || info.Size() > maxFileBytes {
		return "", fmt.Errorf("%s must be a regular file of at most 1 MiB: %w", path, errdefs.ErrFailedPrecondition)
	}
	if info.Size() == 0 { // includes the files in /proc, some of which block or lose their content when read
		return "", nil
	}
	file, err := os.Open(fmt.Sprintf("/proc/self/fd/%d", found.Fd()))
	if err != nil {
		return "", fmt.Errorf("opening %s: %w", path, err)
	}
	defer file.Close()
	data, err := io.ReadAll(io.LimitReader(file, maxFileBytes))
	return string(data), err
}

// isNullDevice recognizes /dev/null, which kubelets are often given in place of an empty file.
func isNullDevice(info os.FileInfo) bool {
	null, err := os.Stat(os.DevNull)
	return err == nil && os.SameFile(info, null)
}

// directives returns the lines that a pod's DNS configuration is derived from, as valid UTF-8.
func directives(content string) string {
	var out strings.Builder
	for line := range strings.Lines(content) {
		if fields := strings.Fields(line); len(fields) > 0 && slices.Contains([]string{"nameserver", "search", "options"}, fields[0]) {
			out.WriteString(strings.Join(fields, " ") + "\n")
		}
	}
	return strings.ToValidUTF8(out.String(), "\uFFFD")
}
