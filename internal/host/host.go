// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"
	"errors"
	"io"
	"net"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/host/gpu"
	"github.com/tombolo-dev/tombolo/internal/protocol/liveness"
)

// ErrStopping is the cancellation cause of a context when the process shuts down. In-flight runtime calls continue where possible.
var ErrStopping = errors.New("this process is stopping")

// Facts is the machine info that the Node object reports. Sizes are in bytes.
type Facts struct {
	MachineID     string
	SystemUUID    string
	BootID        string
	Hostname      string
	SerialNumber  string
	OS            string // GOOS of the host, "linux"
	Architecture  string // GOARCH of the host
	KernelVersion string
	OSImage       string

	CPUs int // online CPUs
	// CPUIDs is the highest CPU ID plus one, including offline CPUs.
	CPUIDs int
	// CPUTime is the machine's cumulative CPU usage since boot.
	CPUTime time.Duration
	// BootedAt is the boot time by the host's clock.
	BootedAt        time.Time
	MemoryBytes     uint64
	MemoryAvailable uint64
	SwapBytes       uint64
	PIDMax          uint64
	PIDsRunning     uint64
	Filesystems     []Filesystem
	// OOMKills are the most recent kills of the kernel's global OOM killer in this boot, oldest first.
	OOMKills []OOMKill

	// Clock is the host's wall-clock time when the facts were read.
	Clock time.Time
	// HugePages lists the page sizes that the kernel supports and their page counts, ordered by size.
	HugePages []HugePages
	// SwapControl reports whether swap can be limited per cgroup.
	SwapControl bool

	GPU gpu.State
	// AppArmor reports whether the kernel enforces AppArmor profiles.
	AppArmor bool
	// CgroupVersion is 1 or 2 (a hybrid hierarchy counts as 1). CgroupDriver is "cgroupfs" or "systemd".
	CgroupVersion int
	CgroupDriver  string
	// Controllers are the available cgroup controllers, sorted by name.
	Controllers []string
	// Addresses are the host's global unicast addresses, excluding bridges. The address of the default route comes first.
	Addresses []string
	// IPv6Loopback reports whether the host can connect to its own IPv6 addresses, which the sysctl disable_ipv6 prevents.
	IPv6Loopback bool
	// ResolvConf and Hosts are the contents of /etc/resolv.conf (or its systemd-resolved replacement) and /etc/hosts.
	ResolvConf string
	Hosts      string

	// RootDir holds the state that Tombolo creates on the host. PodLogsDir holds the pod log directories.
	RootDir    string
	PodLogsDir string
	// Version is the version of the host process.
	Version string
	// Line is the host's end of the link's main connection, or nil.
	Line *liveness.Line
}

// Values of Filesystem.Purpose, named as in the kubelet.
const (
	NodeFS  = "nodefs"  // holds the pod directories
	ImageFS = "imagefs" // holds the runtime's images
)

// Filesystem returns the filesystem with the given purpose, or nil if its capacity is unknown. f may be nil.
func (f *Facts) Filesystem(purpose string) *Filesystem {
	if f == nil {
		return nil
	}
	for i := range f.Filesystems {
		if fs := &f.Filesystems[i]; fs.Purpose == purpose && fs.CapacityBytes > 0 {
			return fs
		}
	}
	return nil
}

// The kubelet's default hard eviction thresholds. A node has DiskPressure when the free fraction of nodefs, of imagefs, or of the
// inodes of either is lower.
const (
	EvictNodeFS  = 0.10
	EvictImageFS = 0.15
	EvictInodes  = 0.05
)

// FewInodes reports whether the free inodes are below EvictInodes. It is false for a filesystem that reports no inode count.
func (f *Filesystem) FewInodes() bool {
	return float64(f.InodesAvailable) < EvictInodes*float64(f.Inodes)
}

// DiskPressure reports whether nodefs or imagefs is below an eviction threshold. A filesystem without stats causes no pressure.
func (f *Facts) DiskPressure() bool {
	return belowThreshold(f.Filesystem(NodeFS), EvictNodeFS) || belowThreshold(f.Filesystem(ImageFS), EvictImageFS)
}

func belowThreshold(fs *Filesystem, fraction float64) bool {
	return fs != nil && (float64(fs.AvailableBytes) < fraction*float64(fs.CapacityBytes) || fs.FewInodes())
}

// Filesystem holds the stats of one host filesystem.
type Filesystem struct {
	// Purpose is NodeFS or ImageFS.
	Purpose         string
	Path            string
	CapacityBytes   uint64
	AvailableBytes  uint64
	Inodes          uint64
	InodesAvailable uint64
}

// OOMKill is a process that the kernel killed because the machine was out of memory.
type OOMKill struct {
	// Sequence is the number of the record in the kernel log. It increases within one boot.
	Sequence uint64
	PID      int64
	Process  string
}

// HugePages is the number of preallocated huge pages of one size.
type HugePages struct {
	PageBytes uint64
	Count     uint64
}

// FactsReader reads machine info.
type FactsReader interface {
	// Facts returns current machine info. Fields that cannot be read stay zero; an error means that the host did not respond.
	Facts(ctx context.Context) (*Facts, error)
}

// LogRequest selects part of a container log, with the semantics of PodLogOptions.
type LogRequest struct {
	// Path is the absolute log path from the container's CRI status. It must be under PodLogsDir.
	Path string
	// ContainerID identifies the container whose exit ends Follow.
	ContainerID string
	Follow      bool
	Timestamps  bool
	// TailLines and LimitBytes are unlimited when negative; zero means none.
	TailLines  int64
	LimitBytes int64
	// Since drops older lines; zero keeps all.
	Since time.Time
}

// LogReader reads container logs and termination messages.
type LogReader interface {
	// ReadLog writes the selected log lines to stdout and stderr. It returns at the end of the file or, with Follow, once the
	// container has exited and its log is drained. A nil writer omits that stream, which then does not count against
	// LimitBytes. If ctx is done, ReadLog returns ctx.Err().
	ReadLog(ctx context.Context, req LogRequest, stdout, stderr io.Writer) error
	// ReadTail returns up to the last limit bytes of a termination message file under RootDir or a log file under PodLogsDir.
	// A missing file is NotFound.
	ReadTail(ctx context.Context, path string, limit int64) ([]byte, error)
	// RestartCount returns the highest restart number among the container's log files plus one, or 0 if there are none. It
	// prevents logs from being overwritten after the runtime lost its state.
	RestartCount(ctx context.Context, pod Pod, container string) (int32, error)
	// RemoveLogs removes the log files of one container instance. Missing files are not an error.
	RemoveLogs(ctx context.Context, path string) error
}

// Values of HookRequest.Kind.
const (
	HookPreStop   = "preStop"
	HookPostStart = "postStart"
	// HookPreStopOnExit is the preStop hook of a container that exited on its own. The host does not check the container's
	// state for it, and it cannot be an exec hook.
	HookPreStopOnExit = "preStopOnExit"
)

// HookRequest describes one run of a lifecycle hook. Exactly one of Command, HTTPGet and Sleep is set, or none with JoinOnly.
type HookRequest struct {
	PodUID      types.UID
	ContainerID string
	// Kind is HookPreStop, HookPostStart or HookPreStopOnExit.
	Kind    string
	Command []string
	// HTTPGet is sent from the host. Any response is a success, regardless of its status code.
	HTTPGet *HTTPRequest
	// Sleep is the duration of a sleep hook, which may be zero. It is nil for other hooks.
	Sleep *time.Duration
	// Timeout limits the hook's run time, counted from this request. Zero means unlimited.
	Timeout time.Duration
	// JoinOnly returns the result of an in-flight or recorded run, or NotFound, and never starts the hook.
	JoinOnly bool
}

// HookResult is the outcome of a lifecycle hook.
type HookResult struct {
	// ExitCode is the command's exit code, or -1 if the hook was killed, was interrupted or failed to start.
	ExitCode int32
	// Output is the beginning of the hook's combined output, or the reason why it failed to start. It is used in events and logs.
	Output string
	// TimedOut reports that the hook was killed at its deadline.
	TimedOut bool
	// Interrupted reports that the hook started but its outcome is unknown: the host process died, or the runtime went down and
	// no time was left for another run. The hook is not run again.
	Interrupted bool
	// ContainerEnded reports that the hook was cut short because its container exited.
	ContainerEnded bool
	// HTTPFallback reports that an HTTPS request reached a plain HTTP server and succeeded when retried without TLS and credentials.
	HTTPFallback bool
	// Duration is how long the hook ran. It is zero if that is unknown, as after a restart of the host process.
	Duration time.Duration
}

// HookRunner runs a lifecycle hook exactly once per (pod, container ID, kind), even if the caller or the link fails meanwhile. The
// host owns the run, and a repeated request joins it or returns the recorded result. The one exception: a preStop hook is run a
// second time if a runtime restart left no trace of it.
type HookRunner interface {
	// RunHook returns when the hook completes, at the latest shortly after its container exits. If it is called again while the
	// hook runs, the earlier deadline applies. Canceling ctx leaves the hook running. FailedPrecondition (container not running)
	// and NotFound (container gone) mean that the hook did not and will not start. After Unavailable the hook may be running,
	// and the caller should retry.
	RunHook(ctx context.Context, req HookRequest) (*HookResult, error)
}

// Dialer opens connections from the host. The connections support CloseWrite (half-close).
type Dialer interface {
	// DialStreaming connects to the runtime's streaming server at the host:port of a URL that the runtime returned
	// from Exec, Attach or PortForward. Any other address is PermissionDenied.
	DialStreaming(ctx context.Context, address string) (net.Conn, error)
}

// Host combines all interfaces of this package. Consumers should depend only on the ones they need.
type Host interface {
	FactsReader
	PodDirs
	PodCgroups
	PodFiles
	UserNamespaces
	ImageRecords
	Volumes
	UsageReader
	LogReader
	HookRunner
	Prober
	PodWatcher
	Dialer
}
