// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testplugin

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	csipb "github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	v1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// CSIDriver is a pod with the unmodified node-driver-registrar and the hostpathplugin stand-in, which mounts real volumes. The host
// reaches the driver through the test process, which can hold calls and checks that their volumes are in volumesInUse.
type CSIDriver struct {
	csipb.UnimplementedNodeServer
	fixture    *framework.Fixture
	Name       string
	Pod        *v1.Pod
	Gate       CallGate
	node       csipb.NodeClient
	controller csipb.ControllerClient
}

// NodeGetInfo implements the CSI node service.
func (d *CSIDriver) NodeGetInfo(ctx context.Context, r *csipb.NodeGetInfoRequest) (*csipb.NodeGetInfoResponse, error) {
	return d.node.NodeGetInfo(ctx, r)
}

// NodeGetCapabilities implements the CSI node service.
func (d *CSIDriver) NodeGetCapabilities(ctx context.Context, r *csipb.NodeGetCapabilitiesRequest) (*csipb.NodeGetCapabilitiesResponse, error) {
	return d.node.NodeGetCapabilities(ctx, r)
}

// NodeStageVolume implements the CSI node service.
func (d *CSIDriver) NodeStageVolume(ctx context.Context, r *csipb.NodeStageVolumeRequest) (*csipb.NodeStageVolumeResponse, error) {
	d.CheckInUse("NodeStageVolume", r.GetVolumeId())
	return d.node.NodeStageVolume(ctx, r)
}

// NodeUnstageVolume implements the CSI node service.
func (d *CSIDriver) NodeUnstageVolume(ctx context.Context, r *csipb.NodeUnstageVolumeRequest) (*csipb.NodeUnstageVolumeResponse, error) {
	d.CheckInUse("NodeUnstageVolume", r.GetVolumeId())
	return d.node.NodeUnstageVolume(ctx, r)
}

// NodePublishVolume implements the CSI node service.
func (d *CSIDriver) NodePublishVolume(ctx context.Context, r *csipb.NodePublishVolumeRequest) (*csipb.NodePublishVolumeResponse, error) {
	d.CheckInUse("NodePublishVolume", r.GetVolumeId())
	return d.node.NodePublishVolume(ctx, r)
}

// NodeUnpublishVolume implements the CSI node service.
func (d *CSIDriver) NodeUnpublishVolume(ctx context.Context, r *csipb.NodeUnpublishVolumeRequest) (*csipb.NodeUnpublishVolumeResponse, error) {
	d.CheckInUse("NodeUnpublishVolume", r.GetVolumeId())
	return d.node.NodeUnpublishVolume(ctx, r)
}

// NodeExpandVolume implements the CSI node service.
func (d *CSIDriver) NodeExpandVolume(ctx context.Context, r *csipb.NodeExpandVolumeRequest) (*csipb.NodeExpandVolumeResponse, error) {
	return d.node.NodeExpandVolume(ctx, r)
}

// NodeGetVolumeStats implements the CSI node service.
func (d *CSIDriver) NodeGetVolumeStats(ctx context.Context, r *csipb.NodeGetVolumeStatsRequest) (*csipb.NodeGetVolumeStatsResponse, error) {
	return d.node.NodeGetVolumeStats(ctx, r)
}

// inUse returns the handles in the Node's volumesInUse.
func (d *CSIDriver) inUse() (handles []string, err error) {
	node, err := d.fixture.Client().CoreV1().Nodes().Get(d.fixture.Context(), d.fixture.NodeName, metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	for _, name := range node.Status.VolumesInUse {
		handles = append(handles, strings.TrimPrefix(string(name), "kubernetes.io/csi/"+d.Name+"^"))
	}
	return handles, nil
}

// CheckInUse fails the test unless the Node lists a volume as in use. Inline volumes are exempt.
func (d *CSIDriver) CheckInUse(when, handle string) {
	handles, err := d.inUse()
	switch {
	case strings.HasPrefix(handle, "csi-"): // an inline volume
	case d.fixture.Context().Err() != nil: // the node still calls the driver during the test's cleanup
	case err != nil:
		d.fixture.Errorf("%s: reading the volumes in use: %v", when, err)
	case !slices.Contains(handles, handle):
		d.fixture.Errorf("%s: volume %s is not among the volumes in use, %q", when, handle, handles)
	}
}

// StartCSIDriver runs the driver, and returns when it is in the CSINode.
func StartCSIDriver(f *framework.Fixture) *CSIDriver {
	f.Helper()
	d := &CSIDriver{fixture: f, Name: f.NodeName + ".csi.example.com"}
	d.Gate.volume = "data" // a restarted node repeats the calls for other volumes at any time
	framework.Must(f.T, f.Host.ImportPluginImages(f.Context(), images.HostPathPlugin, images.CSIRegistrar))
	_, err := f.Client().StorageV1().CSIDrivers().Create(f.Context(), &storagev1.CSIDriver{Name: d.Name, Spec: storagev1.CSIDriverSpec{
		PodInfoOnMount: new(true), FSGroupPolicy: new(storagev1.FileFSGroupPolicy),
		VolumeLifecycleModes: []storagev1.VolumeLifecycleMode{storagev1.VolumeLifecyclePersistent, storagev1.VolumeLifecycleEphemeral},
	}}, metav1.CreateOptions{})
	framework.Must(f.T, err)
	dir := "plugins/" + d.Name
	servePlugin(f, dir+"/csi.sock", &d.Gate, func(server *grpc.Server) { csipb.RegisterNodeServer(server, d) })
	open, err := os.Open(filepath.Join(f.RootDir(), dir))
	framework.Must(f.T, err)
	conn, err := grpc.NewClient(fmt.Sprintf("unix:///proc/self/fd/%d/driver.sock", open.Fd()), grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultCallOptions(grpc.WaitForReady(true)))
	framework.Must(f.T, err)
	d.node, d.controller = csipb.NewNodeClient(conn), csipb.NewControllerClient(conn)
	var attacher sync.WaitGroup
	attacher.Go(func() { wait.UntilWithContext(f.Context(), d.attach, 250*time.Millisecond) })
	f.Cleanup(func() {
		attacher.Wait()
		conn.Close()
		open.Close()
	})
	d.Pod = f.CreatePod(f.NewPod("driver", "", f.BindToNode, framework.TolerateNodeOutages, func(p *v1.Pod) { d.describePod(&p.Spec, "/var/lib/kubelet/"+dir) }))
	d.AwaitCSINode(d.Name + " " + f.NodeName + " [topology.hostpath.csi/node] 7")
	return d
}

// describePod follows the manifests of stock drivers.
func (d *CSIDriver) describePod(spec *v1.PodSpec, socketDir string) {
	mount := func(name, path, at string, propagation v1.MountPropagationMode) v1.VolumeMount {
		spec.Volumes = append(spec.Volumes, v1.Volume{Name: name, HostPath: &v1.HostPathVolumeSource{Path: path}})
		return v1.VolumeMount{Name: name, MountPath: at, MountPropagation: &propagation}
	}
	socket := mount("socket", socketDir, "/csi", v1.MountPropagationNone)
	spec.Containers = []v1.Container{{
		Name: "driver", Image: images.HostPathPlugin, SecurityContext: &v1.SecurityContext{Privileged: new(true)},
		Args: []string{"--endpoint=unix:///csi/driver.sock", "--drivername=" + d.Name, "--nodeid=" + d.fixture.NodeName, "--statedir=/marks/volumes", "--maxvolumespernode=7"},
		VolumeMounts: []v1.VolumeMount{
			socket, {Name: "marks", MountPath: "/marks"}, mount("dev", "/dev", "/dev", v1.MountPropagationNone),
			mount("pods", "/var/lib/kubelet/pods", "/var/lib/kubelet/pods", v1.MountPropagationBidirectional),
			mount("plugins", "/var/lib/kubelet/plugins", "/var/lib/kubelet/plugins", v1.MountPropagationBidirectional),
		},
	}, {
		Name: "registrar", Image: images.CSIRegistrar, Args: []string{"--csi-address=/csi/driver.sock", "--kubelet-registration-path=" + socketDir + "/csi.sock"},
		VolumeMounts: []v1.VolumeMount{socket, mount("registry", "/var/lib/kubelet/plugins_registry", "/registration", v1.MountPropagationNone)},
	}}
}

// attach stands in for the external-attacher. Its errors are transient: the next call retries.
func (d *CSIDriver) attach(ctx context.Context) {
	client := d.fixture.Client().StorageV1().VolumeAttachments()
	list, err := client.List(ctx, metav1.ListOptions{})
	if err != nil {
		return
	}
	for _, attachment := range list.Items {
		if attachment.Spec.Attacher == d.Name && !attachment.Status.Attached {
			attachment.Status.Attached = true
			_, _ = client.UpdateStatus(ctx, &attachment, metav1.UpdateOptions{})
		}
	}
}

// AwaitCSINode waits until the CSINode has these entries, each as "NAME NODE-ID TOPOLOGY-KEYS LIMIT".
func (d *CSIDriver) AwaitCSINode(want ...string) {
	d.fixture.Helper()
	poll.Eventually(d.fixture.T, framework.Timeout, fmt.Sprintf("the CSINode has %q", want), func() error {
		csiNode, err := d.fixture.Client().StorageV1().CSINodes().Get(d.fixture.Context(), d.fixture.NodeName, metav1.GetOptions{})
		if err != nil {
			return err
		}
		var got []string
		for _, entry := range csiNode.Spec.Drivers {
			got = append(got, fmt.Sprintf("%s %s %s %d", entry.Name, entry.NodeID, entry.TopologyKeys, *entry.Allocatable.Count))
		}
		if !slices.Equal(got, want) {
			return fmt.Errorf("it has %q", got)
		}
		return nil
	})
}

// Provision creates a volume, its PersistentVolume and a claim of the given name. It returns the volume's handle, which
// the stand-in makes equal to the name.
func (d *CSIDriver) Provision(name string, mode v1.PersistentVolumeMode) string {
	d.fixture.Helper()
	capability := &csipb.VolumeCapability{AccessType: &csipb.VolumeCapability_Mount{Mount: &csipb.VolumeCapability_MountVolume{}}}
	if mode == v1.PersistentVolumeBlock {
		capability.AccessType = &csipb.VolumeCapability_Block{Block: &csipb.VolumeCapability_BlockVolume{}}
	}
	created, err := d.controller.CreateVolume(d.fixture.Context(), &csipb.CreateVolumeRequest{
		Name: name, CapacityRange: &csipb.CapacityRange{RequiredBytes: 1 << 20}, VolumeCapabilities: []*csipb.VolumeCapability{capability},
	})
	framework.Must(d.fixture.T, err)
	handle := created.GetVolume().GetVolumeId()
	framework.CreatePVAndPVC(d.fixture, name, v1.PersistentVolumeSource{CSI: &v1.CSIPersistentVolumeSource{Driver: d.Name, VolumeHandle: handle}}, mode)
	return handle
}

// CreateWriter creates a pod that appends its name to the file "log" in the claim at each start, and to its own mark.
func (d *CSIDriver) CreateWriter(name, claimName string, edit ...func(*v1.Pod)) *v1.Pod {
	d.fixture.Helper()
	script := fmt.Sprintf(`trap "exit 0" TERM; echo %s >> /data/log && echo >> /marks/%[1]s; until rm /marks/exit-%[1]s 2>/dev/null; do sleep 0.2; done`, name)
	return d.fixture.CreatePod(d.fixture.NewPod(name, script, append([]func(*v1.Pod){framework.WithVolumes(map[string]v1.VolumeSource{"data": framework.ClaimVolume(claimName, false)}), d.fixture.BindToNode}, edit...)...))
}

// RequireContent checks the words of a file in the driver's own storage.
func (d *CSIDriver) RequireContent(path string, want ...string) {
	d.fixture.Helper()
	content, err := os.ReadFile(d.fixture.MarkPath(filepath.Join("volumes", path)))
	if got := strings.Fields(strings.TrimRight(string(content), "\x00")); err != nil || !slices.Equal(got, want) {
		d.fixture.Errorf("%s has %q (%v), want %q", path, got, err, want)
	}
}

// Grow emulates the external-resizer, and makes the node sync the pod.
func (d *CSIDriver) Grow(pod *v1.Pod, claimName string, size resource.Quantity) {
	d.fixture.Helper()
	core := d.fixture.Client().CoreV1()
	_, err := core.PersistentVolumeClaims(d.fixture.Namespace).Patch(d.fixture.Context(), claimName, types.MergePatchType, fmt.Appendf(nil,
		`{"status": {"allocatedResources": {"storage": "%s"}, "allocatedResourceStatuses": {"storage": "NodeResizePending"}}}`, &size), metav1.PatchOptions{}, "status")
	framework.Must(d.fixture.T, err)
	_, err = core.PersistentVolumes().Patch(d.fixture.Context(), d.fixture.Namespace+"-"+claimName, types.MergePatchType,
		fmt.Appendf(nil, `{"spec": {"capacity": {"storage": "%s"}}}`, &size), metav1.PatchOptions{})
	framework.Must(d.fixture.T, err)
	d.fixture.Kubectl("annotate", "--overwrite", "pod", pod.Name, "size="+size.String())
}

// AwaitGrown waits until a claim has the size, and no resize in progress.
func (d *CSIDriver) AwaitGrown(claimName string, size resource.Quantity) {
	d.fixture.Helper()
	poll.Eventually(d.fixture.T, framework.Timeout, "the claim has "+size.String(), func() error {
		c, err := d.fixture.Client().CoreV1().PersistentVolumeClaims(d.fixture.Namespace).Get(d.fixture.Context(), claimName, metav1.GetOptions{})
		if err == nil && (!c.Status.Capacity.Storage().Equal(size) || len(c.Status.AllocatedResourceStatuses) > 0) {
			err = fmt.Errorf("its status is %v", c.Status)
		}
		return err
	})
}

// AwaitOnly waits until these volumes, each with one mount, are all that the Node, the records, the mount table and the host's
// directories show.
func (d *CSIDriver) AwaitOnly(handles ...string) {
	f := d.fixture
	f.Helper()
	AwaitRecords(f, "volumes", len(handles))
	poll.Eventually(f.T, framework.Timeout, fmt.Sprintf("only %q are left", handles), func() error {
		if got, err := d.inUse(); err != nil || !slices.Equal(got, handles) {
			return fmt.Errorf("volumesInUse has %q (%w)", got, err)
		}
		table, err := f.Host.Exec(f.Context(), "cat", "/proc/self/mountinfo")
		if err != nil {
			return err
		}
		mounts := slices.DeleteFunc(strings.Split(table, "\n"), func(line string) bool {
			return !strings.Contains(line, " "+f.RootDir()+"/") || !strings.Contains(line, "/volumes/") && !strings.Contains(line, "/volumeDevices/") ||
				strings.Contains(line, "/volume-hostpaths/")
		})
		if len(mounts) != len(handles) {
			return fmt.Errorf("the mounts are %q", mounts)
		}
		for pattern, want := range map[string]int{
			"pods/*/volume*/kubernetes.io~csi/*": len(handles), "plugins/kubernetes.io/csi/" + d.Name + "/*": len(handles), "plugins/kubernetes.io/csi/volumeDevices/*/*": 0,
		} {
			if paths, err := filepath.Glob(filepath.Join(f.RootDir(), pattern)); err != nil || len(paths) != want {
				return fmt.Errorf("the host has %q (%w)", paths, err)
			}
		}
		return nil
	})
}

// RequireNoRestart checks that no container of the pods has restarted.
func (d *CSIDriver) RequireNoRestart(pods ...*v1.Pod) {
	d.fixture.Helper()
	for _, pod := range pods {
		for _, status := range d.fixture.AwaitPodReady(pod).Status.ContainerStatuses {
			if status.RestartCount > 0 {
				d.fixture.Errorf("container %s of pod %s has restarted: %v", status.Name, pod.Name, status.LastTerminationState)
			}
		}
	}
}
