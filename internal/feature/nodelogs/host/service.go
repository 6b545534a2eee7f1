// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/containerd/errdefs"
	"golang.org/x/sys/unix"
	"google.golang.org/grpc"

	nodelogspb "github.com/tombolo-dev/tombolo/internal/feature/nodelogs/pb"
	"github.com/tombolo-dev/tombolo/internal/host/policy"
	"github.com/tombolo-dev/tombolo/internal/protocol/calllimit"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
	"github.com/tombolo-dev/tombolo/internal/util/logtail"
)

// Dir is the directory that a kubelet serves, regardless of its pod logs directory.
const Dir = "/var/log"

const (
	chunkBytes = 32 << 10
	// maxEntries keeps the listing of a directory within one gRPC message.
	maxEntries = 50_000
)

// Service implements NodeLogsService.
type Service struct {
	nodelogspb.UnimplementedNodeLogsServiceServer
	// Dir is the directory to serve.
	Dir string
	// Allowed is the decision of the host policy.
	Allowed bool
	// HostLog is the log of the host process. It is nil if the host runs in the node's process.
	HostLog *logtail.Buffer
}

var errPolicy = fmt.Errorf("host policy does not allow reading node logs; set allow.nodeLogs on the host: %w", errdefs.ErrPermissionDenied)

// NewService returns the service for Dir. p is nil if the host has no policy.
func NewService(p *policy.Policy, hostLog *logtail.Buffer) *Service {
	return &Service{Dir: Dir, Allowed: p == nil || p.AllowsNodeLogs(), HostLog: hostLog}
}

// Denial returns why the host policy does not allow reading the machine's logs, or nil.
func (s *Service) Denial() error {
	if s.Allowed {
		return nil
	}
	return errPolicy
}

// Register adds the service to a server.
func (s *Service) Register(server grpc.ServiceRegistrar) {
	nodelogspb.RegisterNodeLogsServiceServer(server, s)
}

// CallLimits implements calllimit.Declarer.
func (*Service) CallLimits() calllimit.Limits {
	return calllimit.Limits{nodelogspb.NodeLogsService_Read_FullMethodName: {SurvivesSilence: true}}
}

// ReadHostLog returns the end of the host process's log.
func (s *Service) ReadHostLog(context.Context, *nodelogspb.ReadHostLogRequest) (*nodelogspb.ReadHostLogResponse, error) {
	switch {
	case !s.Allowed:
		return nil, grpcutil.ToStatus(errPolicy)
	case s.HostLog == nil:
		return nil, grpcutil.ToStatus(fmt.Errorf("the host runs in the node's process; see the log of tombolo node: %w", errdefs.ErrFailedPrecondition))
	}
	return &nodelogspb.ReadHostLogResponse{Data: s.HostLog.Bytes()}, nil
}

// Stat describes a regular file or lists a directory.
func (s *Service) Stat(_ context.Context, req *nodelogspb.StatRequest) (*nodelogspb.StatResponse, error) {
	file, info, err := s.open(string(req.GetPath()))
	if err != nil {
		return nil, grpcutil.ToStatus(err)
	}
	defer file.Close()
	out := &nodelogspb.StatResponse{Directory: info.IsDir(), Size: info.Size(), Modified: info.ModTime().Unix()}
	if info.IsDir() {
		out.Entries, err = list(file)
	}
	return out, grpcutil.ToStatus(err)
}

func list(dir *os.File) ([][]byte, error) {
	entries, err := dir.ReadDir(maxEntries + 1)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("listing the directory: %w", err)
	}
	if len(entries) > maxEntries {
		return nil, fmt.Errorf("the directory has more than %d entries; request a file by name: %w", maxEntries, errdefs.ErrFailedPrecondition)
	}
	names := make([][]byte, len(entries))
	for i, entry := range entries {
		names[i] = []byte(entry.Name())
		if entry.IsDir() {
			names[i] = append(names[i], '/')
		}
	}
	slices.SortFunc(names, bytes.Compare)
	return names, nil
}

// Read streams a regular file from an offset to its end, or to the limit.
func (s *Service) Read(req *nodelogspb.ReadRequest, stream grpc.ServerStreamingServer[nodelogspb.ReadResponse]) error {
	file, _, err := s.open(string(req.GetPath()))
	if err != nil {
		return grpcutil.ToStatus(err)
	}
	defer file.Close()
	for sent := int64(0); req.GetLimit() <= 0 || sent < req.GetLimit(); sent += chunkBytes {
		chunk := make([]byte, chunkBytes) // gRPC may still use the previous message
		n, err := file.ReadAt(chunk, req.GetOffset()+sent)
		if n > 0 {
			if err := stream.Send(&nodelogspb.ReadResponse{Data: chunk[:n]}); err != nil {
				return err
			}
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return grpcutil.ToStatus(fmt.Errorf("reading %q: %w", req.GetPath(), err))
		}
	}
	return nil
}

// open opens a regular file or directory below Dir.
func (s *Service) open(path string) (*os.File, fs.FileInfo, error) {
	if !s.Allowed {
		return nil, nil, errPolicy
	}
	dir, rel, ok := s.resolve(path)
	if !ok { // one error for both cases, so that a symlink cannot probe for files outside Dir
		return nil, nil, fmt.Errorf("%q does not exist or leads outside %s: %w", path, s.Dir, errdefs.ErrNotFound)
	}
	root, err := os.OpenRoot(dir) // confines a symlink that appears after resolve
	if err != nil {
		return nil, nil, classify(path, err)
	}
	defer root.Close()
	// Opening a device or FIFO has side effects, so the type is checked first. The flags and the second check cover a swap.
	if _, err := checkType(root.Stat(rel)); err != nil {
		return nil, nil, classify(path, err)
	}
	file, err := root.OpenFile(rel, os.O_RDONLY|unix.O_NONBLOCK|unix.O_NOCTTY, 0)
	if err != nil {
		return nil, nil, classify(path, err)
	}
	info, err := checkType(file.Stat())
	if err != nil {
		return nil, nil, classify(path, errors.Join(err, file.Close()))
	}
	return file, info, nil
}

// resolve returns Dir and the path relative to it, both without symlinks. os.Root alone would reject the absolute symlinks in
// /var/log/containers.
func (s *Service) resolve(path string) (dir, rel string, ok bool) {
	dir, err := filepath.EvalSymlinks(s.Dir)
	if err != nil || !filepath.IsLocal(filepath.Clean(path)) {
		return "", "", false
	}
	target, err := filepath.EvalSymlinks(filepath.Join(dir, path))
	if err != nil {
		return "", "", false
	}
	rel, err = filepath.Rel(dir, target)
	return dir, rel, err == nil && filepath.IsLocal(rel)
}

var errFileType = errors.New("neither a regular file nor a directory")

// checkType passes on the result of a stat call, and rejects special files.
func checkType(info fs.FileInfo, err error) (fs.FileInfo, error) {
	if err == nil && !info.IsDir() && !info.Mode().IsRegular() {
		return nil, errFileType
	}
	return info, err
}

func classify(path string, err error) error {
	if pathErr := new(fs.PathError); errors.As(err, &pathErr) {
		err = pathErr.Err
	}
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%q does not exist: %w", path, errdefs.ErrNotFound)
	case errors.Is(err, fs.ErrPermission), errors.Is(err, errFileType):
		return fmt.Errorf("opening %q: %w: %w", path, err, errdefs.ErrPermissionDenied)
	default:
		return fmt.Errorf("opening %q: %w", path, err)
	}
}
