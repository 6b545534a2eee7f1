// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"context"
	"fmt"
	"slices"

	certificatesv1 "k8s.io/api/certificates/v1"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/record"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/pluginapi"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/budget"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/podmap"
	"github.com/tombolo-dev/tombolo/lifecycle/podenv"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// Dirs manages pod directories on the host. All methods are idempotent, so the caller retries a call whose response was lost.
type Dirs interface {
	EnsurePod(ctx context.Context, pod host.Pod, containers []string) error
	EnsureVolume(ctx context.Context, uid types.UID, volume host.Volume) (host.ReadyVolume, error)
	EnsureTerminationLog(ctx context.Context, uid types.UID, container string, restartCount int32) (path string, err error)
	RemovePod(ctx context.Context, uid types.UID, removeLogs bool) error
}

// Objects reads the API objects that volumes reference. Results are shared and must not be modified. NotFound means that the
// object does not exist. Any other error except ctx's means that the read failed, regardless of its class.
type Objects interface {
	podenv.Objects
	// Token returns a service account token for the pod. An empty audience means the API server, and zero expirationSeconds
	// means one hour.
	Token(ctx context.Context, pod *v1.Pod, audience string, expirationSeconds int64) (string, error)
	// Claim returns a PersistentVolumeClaim in the pod's namespace, without caching.
	Claim(ctx context.Context, pod *v1.Pod, name string) (*v1.PersistentVolumeClaim, error)
	// PersistentVolume returns the PersistentVolume that one of the pod's claims is bound to, without caching.
	PersistentVolume(ctx context.Context, name string) (*v1.PersistentVolume, error)
	// TrustBundle returns a ClusterTrustBundle.
	TrustBundle(ctx context.Context, pod *v1.Pod, name string) (*certificatesv1.ClusterTrustBundle, error)
	// TrustBundles returns the signer's ClusterTrustBundles that match the selector. An empty result is not an error.
	TrustBundles(ctx context.Context, pod *v1.Pod, signer string, wanted labels.Selector) ([]*certificatesv1.ClusterTrustBundle, error)
	// PodCertificate returns the PEM-encoded private key and certificate chain for one source of a projected volume.
	PodCertificate(
		ctx context.Context, pod *v1.Pod, volume string, source int, want *v1.PodCertificateProjection,
	) (key, chain []byte, err error)
}

// Options configures a Manager. All fields except CSI, NFS, ClusterDomain and Parallel are required.
type Options struct {
	Dirs    Dirs
	Files   host.Volumes
	Objects Objects
	// CSI sets up inline CSI volumes and CSI PersistentVolumes.
	CSI pluginapi.VolumeManager
	// NFS mounts nfs volumes and PersistentVolumes.
	NFS NFSMounter
	// ClusterDomain may end the name of an NFS server that is a Service.
	ClusterDomain string
	// Parallel limits the concurrent host calls of one Prepare. Zero means one.
	Parallel int
	// NodeLabels returns the Node's labels, or nil until they are known.
	NodeLabels func() map[string]string
	// Allocatable returns the node's allocatable resources, or nil until they are known.
	Allocatable func() v1.ResourceList
	// Recorder receives events about slow or conflicting fsGroup ownership changes, and about shares that cannot be mounted again.
	Recorder record.EventRecorder
	Clock    clock.Clock
}

// Manager sets up and tears down pod volumes. See the package documentation for its concurrency rules.
type Manager struct {
	opts     Options
	pods     podmap.Map[state]
	usages   podmap.Map[*podUsage]
	fileSets *budget.Budget
}

// state is a snapshot of a pod's volumes. Its maps are immutable once stored.
type state struct {
	// ready is true if every volume was set up. locations holds their host locations by volume name.
	ready     bool
	locations map[string]location
	// containers is the pod's container count at setup, used to detect newly added ephemeral containers.
	containers int
	// written holds, by volume name, the digest of the file set last written to the host.
	written map[string]digest
}

// location describes a volume that is set up on the host.
type location struct {
	path string
	// readOnly forces read-only mounts. block marks a raw block device.
	readOnly, block bool
	// label is true if the runtime must apply the container's SELinux label although the volume is outside the pod directory.
	label bool
	// bound is the backing PersistentVolume, or nil.
	bound *v1.PersistentVolume
	// share is the backing NFS share, or nil. Its server is not resolved.
	share *NFSShare
}

// New returns a Manager.
func New(o Options) *Manager {
	return &Manager{opts: o, fileSets: budget.New(fileSetsBytes)}
}

// Prepare creates the pod's directories and sets up every volume that its containers use. Call it on every sync: it retries
// after a failure, and after a success it is a no-op until Cleanup or until an ephemeral container is added. Set recreate when
// the pod needs a new sandbox, because a host reboot may have wiped memory-backed volumes. A volume that was set up stays
// usable if it cannot be set up again, for example because its Secret was deleted; Refresh reports that failure.
//
// An *UnmountedError concerns the volumes, and the caller records it as a FailedMount event. Any other error means that the
// host was unreachable or failed to create the directories.
func (m *Manager) Prepare(ctx context.Context, pod *v1.Pod, recreate bool) error {
	names := containerNames(pod)
	before := m.state(pod.UID)
	if before.ready && before.containers == len(names) && !recreate {
		return nil
	}
	if recreate {
		before.written = nil
	}
	identity := host.Pod{UID: pod.UID, Namespace: pod.Namespace, Name: pod.Name}
	ensurePod := func() error {
		if err := m.opts.Dirs.EnsurePod(ctx, identity, names); err != nil {
			return fmt.Errorf("creating the directories of pod \"%s/%s\": %w", pod.Namespace, pod.Name, err)
		}
		return nil
	}
	s := m.newSetUp(pod, before)
	s.recreate = recreate
	if err := s.runAll(ctx, ensurePod); err != nil {
		before.locations, before.written = s.locations, s.written
		m.pods.Set(pod.UID, before)
		return err
	}
	after := state{ready: !s.missing, locations: s.locations, containers: len(names), written: s.written}
	m.pods.Set(pod.UID, after)
	if after.ready {
		return nil
	}
	return s.err()
}

// Refresh updates the contents of volumes that this or an earlier process set up. It is cheap if nothing changed. An
// *UnmountedError lists the volumes that could not be updated; they keep their current contents. That includes a large
// volume while those of other pods take up the budget.
func (m *Manager) Refresh(ctx context.Context, pod *v1.Pod) error {
	if m.opts.CSI != nil {
		m.opts.CSI.Refresh(pod)
	}
	before := m.state(pod.UID)
	s := m.newSetUp(pod, before)
	s.refreshing = true
	err := s.refresh(ctx)
	before.locations, before.written = s.locations, s.written
	m.pods.Set(pod.UID, before)
	if err != nil {
		return err
	}
	return s.err()
}

// Cleanup removes the pod's volumes and directory from the host, but keeps its logs. Call it once the pod has terminated for
// good. It is idempotent.
func (m *Manager) Cleanup(ctx context.Context, uid types.UID) error {
	m.pods.Forget(uid)
	m.usages.Forget(uid)
	if m.opts.CSI != nil {
		if err := m.opts.CSI.Release(ctx, uid); err != nil {
			_ = m.opts.Dirs.RemovePod(ctx, uid, false) // frees the emptyDir volumes, and fails like the release
			return err
		}
	}
	if err := m.opts.Dirs.RemovePod(ctx, uid, false); err != nil {
		return fmt.Errorf("removing the directory of pod %s: %w", uid, err)
	}
	return nil
}

func (m *Manager) state(uid types.UID) state {
	s, _ := m.pods.Get(uid)
	return s
}

func containerNames(pod *v1.Pod) []string {
	var names []string
	for _, c := range podrules.Containers(pod) {
		names = append(names, c.Name)
	}
	return names
}

// usesOf reports whether any container lists the volume in volumeMounts (mounted) or volumeDevices (mapped). As in the kubelet,
// unused volumes are never set up.
func usesOf(pod *v1.Pod, volume string) (mounted, mapped bool) {
	for _, c := range podrules.Containers(pod) {
		mounted = mounted || slices.ContainsFunc(c.VolumeMounts, func(m v1.VolumeMount) bool { return m.Name == volume })
		mapped = mapped || slices.ContainsFunc(c.VolumeDevices, func(d v1.VolumeDevice) bool { return d.Name == volume })
	}
	return mounted, mapped
}
