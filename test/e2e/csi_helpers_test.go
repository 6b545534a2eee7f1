// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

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

	"github.com/tombolo-dev/tombolo/test/images"
)

// csiDriver is a pod with the unmodified node-driver-registrar and the hostpathplugin stand-in, which mounts real volumes. The host
// reaches the driver through the test process, which can hold calls and checks that their volumes are in volumesInUse.
type csiDriver struct {
	csipb.UnimplementedNodeServer
	k          *tester
	name       string
	pod        *v1.Pod
	gate       callGate
	node       csipb.NodeClient
	controller csipb.ControllerClient
}

func (d *csiDriver) NodeGetInfo(ctx context.Context, r *csipb.NodeGetInfoRequest) (*csipb.NodeGetInfoResponse, error) {
	return d.node.NodeGetInfo(ctx, r)
}

func (d *csiDriver) NodeGetCapabilities(ctx context.Context, r *csipb.NodeGetCapabilitiesRequest) (*csipb.NodeGetCapabilitiesResponse, error) {
	return d.node.NodeGetCapabilities(ctx, r)
}

func (d *csiDriver) NodeStageVolume(ctx context.Context, r *csipb.NodeStageVolumeRequest) (*csipb.NodeStageVolumeResponse, error) {
	d.checkInUse("NodeStageVolume", r.GetVolumeId())
	return d.node.NodeStageVolume(ctx, r)
}

func (d *csiDriver) NodeUnstageVolume(ctx context.Context, r *csipb.NodeUnstageVolumeRequest) (*csipb.NodeUnstageVolumeResponse, error) {
	d.checkInUse("NodeUnstageVolume", r.GetVolumeId())
	return d.node.NodeUnstageVolume(ctx, r)
}

func (d *csiDriver) NodePublishVolume(ctx context.Context, r *csipb.NodePublishVolumeRequest) (*csipb.NodePublishVolumeResponse, error) {
	d.checkInUse("NodePublishVolume", r.GetVolumeId())
	return d.node.NodePublishVolume(ctx, r)
}

func (d *csiDriver) NodeUnpublishVolume(ctx context.Context, r *csipb.NodeUnpublishVolumeRequest) (*csipb.NodeUnpublishVolumeResponse, error) {
	d.checkInUse("NodeUnpublishVolume", r.GetVolumeId())
	return d.node.NodeUnpublishVolume(ctx, r)
}

func (d *csiDriver) NodeExpandVolume(ctx context.Context, r *csipb.NodeExpandVolumeRequest) (*csipb.NodeExpandVolumeResponse, error) {
	return d.node.NodeExpandVolume(ctx, r)
}

func (d *csiDriver) NodeGetVolumeStats(ctx context.Context, r *csipb.NodeGetVolumeStatsRequest) (*csipb.NodeGetVolumeStatsResponse, error) {
	return d.node.NodeGetVolumeStats(ctx, r)
}

// inUse returns the handles in the Node's volumesInUse.
func (d *csiDriver) inUse() (handles []string, err error) {
	node, err := d.k.client().CoreV1().Nodes().Get(d.k.Context(), d.k.name, metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	for _, name := range node.Status.VolumesInUse {
		handles = append(handles, strings.TrimPrefix(string(name), "kubernetes.io/csi/"+d.name+"^"))
	}
	return handles, nil
}

func (d *csiDriver) checkInUse(when, handle string) {
	if handles, err := d.inUse(); err == nil && !strings.HasPrefix(handle, "csi-") && !slices.Contains(handles, handle) { // csi-: inline
		d.k.Errorf("%s: volume %s is not among the volumes in use, %q", when, handle, handles)
	}
}

// startCSIDriver runs the driver, and returns when it is in the CSINode.
func startCSIDriver(k *tester) *csiDriver {
	k.Helper()
	d := &csiDriver{k: k, name: k.name + ".csi.example.com"}
	d.gate.volume = "data" // a restarted node repeats the calls for other volumes at any time
	must(k.T, k.host.ImportPluginImages(k.Context(), images.HostPathPlugin, images.CSIRegistrar))
	_, err := k.client().StorageV1().CSIDrivers().Create(k.Context(), &storagev1.CSIDriver{ObjectMeta: metav1.ObjectMeta{Name: d.name}, Spec: storagev1.CSIDriverSpec{
		PodInfoOnMount: new(true), FSGroupPolicy: new(storagev1.FileFSGroupPolicy),
		VolumeLifecycleModes: []storagev1.VolumeLifecycleMode{storagev1.VolumeLifecyclePersistent, storagev1.VolumeLifecycleEphemeral},
	}}, metav1.CreateOptions{})
	must(k.T, err)
	dir := "plugins/" + d.name
	servePlugin(k, dir+"/csi.sock", &d.gate, func(server *grpc.Server) { csipb.RegisterNodeServer(server, d) })
	open, err := os.Open(filepath.Join(k.rootDir(), dir))
	must(k.T, err)
	conn, err := grpc.NewClient(fmt.Sprintf("unix:///proc/self/fd/%d/driver.sock", open.Fd()), grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultCallOptions(grpc.WaitForReady(true)))
	must(k.T, err)
	d.node, d.controller = csipb.NewNodeClient(conn), csipb.NewControllerClient(conn)
	var attacher sync.WaitGroup
	attacher.Go(func() { wait.UntilWithContext(k.Context(), d.attach, 250*time.Millisecond) })
	k.Cleanup(func() {
		attacher.Wait()
		conn.Close()
		open.Close()
	})
	d.pod = k.create(k.pod("driver", "", k.here, everlasting, func(p *v1.Pod) { d.describePod(&p.Spec, "/var/lib/kubelet/"+dir) }))
	d.awaitCSINode(d.name + " " + k.name + " [topology.hostpath.csi/node] 7")
	return d
}

// describePod follows the manifests of stock drivers.
func (d *csiDriver) describePod(spec *v1.PodSpec, socketDir string) {
	mount := func(name, path, at string, propagation v1.MountPropagationMode) v1.VolumeMount {
		spec.Volumes = append(spec.Volumes, v1.Volume{Name: name, VolumeSource: v1.VolumeSource{HostPath: &v1.HostPathVolumeSource{Path: path}}})
		return v1.VolumeMount{Name: name, MountPath: at, MountPropagation: &propagation}
	}
	socket := mount("socket", socketDir, "/csi", v1.MountPropagationNone)
	spec.Containers = []v1.Container{{
		Name: "driver", Image: images.HostPathPlugin, SecurityContext: &v1.SecurityContext{Privileged: new(true)},
		Args: []string{"--endpoint=unix:///csi/driver.sock", "--drivername=" + d.name, "--nodeid=" + d.k.name, "--statedir=/marks/volumes", "--maxvolumespernode=7"},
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
func (d *csiDriver) attach(ctx context.Context) {
	client := d.k.client().StorageV1().VolumeAttachments()
	list, err := client.List(ctx, metav1.ListOptions{})
	if err != nil {
		return
	}
	for _, attachment := range list.Items {
		if attachment.Spec.Attacher == d.name && !attachment.Status.Attached {
			attachment.Status.Attached = true
			_, _ = client.UpdateStatus(ctx, &attachment, metav1.UpdateOptions{})
		}
	}
}

// awaitCSINode waits until the CSINode has these entries, each as "NAME NODE-ID TOPOLOGY-KEYS LIMIT".
func (d *csiDriver) awaitCSINode(want ...string) {
	d.k.Helper()
	eventually(d.k.T, usual, fmt.Sprintf("the CSINode has %q", want), func() error {
		csiNode, err := d.k.client().StorageV1().CSINodes().Get(d.k.Context(), d.k.name, metav1.GetOptions{})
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

// provision creates a volume, its PersistentVolume and a claim of the given name. It returns the volume's handle, which
// the stand-in makes equal to the name.
func (d *csiDriver) provision(name string, mode v1.PersistentVolumeMode) string {
	d.k.Helper()
	capability := &csipb.VolumeCapability{AccessType: &csipb.VolumeCapability_Mount{Mount: &csipb.VolumeCapability_MountVolume{}}}
	if mode == v1.PersistentVolumeBlock {
		capability.AccessType = &csipb.VolumeCapability_Block{Block: &csipb.VolumeCapability_BlockVolume{}}
	}
	created, err := d.controller.CreateVolume(d.k.Context(), &csipb.CreateVolumeRequest{
		Name: name, CapacityRange: &csipb.CapacityRange{RequiredBytes: 1 << 20}, VolumeCapabilities: []*csipb.VolumeCapability{capability},
	})
	must(d.k.T, err)
	handle := created.GetVolume().GetVolumeId()
	createPVAndPVC(d.k, name, v1.PersistentVolumeSource{CSI: &v1.CSIPersistentVolumeSource{Driver: d.name, VolumeHandle: handle}}, mode)
	return handle
}

// createWriter creates a pod that appends its name to the file "log" in the claim at each start, and to its own mark.
func (d *csiDriver) createWriter(name, claimName string, edit ...func(*v1.Pod)) *v1.Pod {
	d.k.Helper()
	script := fmt.Sprintf(`trap "exit 0" TERM; echo %s >> /data/log && echo >> /marks/%[1]s; until rm /marks/exit-%[1]s 2>/dev/null; do sleep 0.2; done`, name)
	return d.k.create(d.k.pod(name, script, append([]func(*v1.Pod){volumes(map[string]v1.VolumeSource{"data": claim(claimName, false)}), d.k.here}, edit...)...))
}

// wantContent checks the words of a file in the driver's own storage.
func (d *csiDriver) wantContent(path string, want ...string) {
	d.k.Helper()
	content, err := os.ReadFile(d.k.mark(filepath.Join("volumes", path)))
	if got := strings.Fields(strings.TrimRight(string(content), "\x00")); err != nil || !slices.Equal(got, want) {
		d.k.Errorf("%s has %q (%v), want %q", path, got, err, want)
	}
}

// grow emulates the external-resizer, and makes the node sync the pod.
func (d *csiDriver) grow(pod *v1.Pod, claimName string, size resource.Quantity) {
	d.k.Helper()
	core := d.k.client().CoreV1()
	_, err := core.PersistentVolumeClaims(d.k.namespace).Patch(d.k.Context(), claimName, types.MergePatchType, fmt.Appendf(nil,
		`{"status": {"allocatedResources": {"storage": "%s"}, "allocatedResourceStatuses": {"storage": "NodeResizePending"}}}`, &size), metav1.PatchOptions{}, "status")
	must(d.k.T, err)
	_, err = core.PersistentVolumes().Patch(d.k.Context(), d.k.namespace+"-"+claimName, types.MergePatchType,
		fmt.Appendf(nil, `{"spec": {"capacity": {"storage": "%s"}}}`, &size), metav1.PatchOptions{})
	must(d.k.T, err)
	d.k.kubectl("annotate", "--overwrite", "pod", pod.Name, "size="+size.String())
}

func (d *csiDriver) awaitGrown(claimName string, size resource.Quantity) {
	d.k.Helper()
	eventually(d.k.T, usual, "the claim has "+size.String(), func() error {
		c, err := d.k.client().CoreV1().PersistentVolumeClaims(d.k.namespace).Get(d.k.Context(), claimName, metav1.GetOptions{})
		if err == nil && (!c.Status.Capacity.Storage().Equal(size) || len(c.Status.AllocatedResourceStatuses) > 0) {
			err = fmt.Errorf("its status is %v", c.Status)
		}
		return err
	})
}

// awaitOnly waits until these volumes, each with one mount, are all that the Node, the records, the mount table and the host's
// directories show.
func (d *csiDriver) awaitOnly(handles ...string) {
	k := d.k
	k.Helper()
	awaitRecords(k, "volumes", len(handles))
	eventually(k.T, usual, fmt.Sprintf("only %q are left", handles), func() error {
		if got, err := d.inUse(); err != nil || !slices.Equal(got, handles) {
			return fmt.Errorf("volumesInUse has %q (%w)", got, err)
		}
		table, err := k.host.Exec(k.Context(), "cat", "/proc/self/mountinfo")
		if err != nil {
			return err
		}
		mounts := slices.DeleteFunc(strings.Split(table, "\n"), func(line string) bool {
			return !strings.Contains(line, " "+k.rootDir()+"/") || !strings.Contains(line, "/volumes/") && !strings.Contains(line, "/volumeDevices/") ||
				strings.Contains(line, "/volume-hostpaths/")
		})
		if len(mounts) != len(handles) {
			return fmt.Errorf("the mounts are %q", mounts)
		}
		for pattern, want := range map[string]int{
			"pods/*/volume*/kubernetes.io~csi/*": len(handles), "plugins/kubernetes.io/csi/" + d.name + "/*": len(handles), "plugins/kubernetes.io/csi/volumeDevices/*/*": 0,
		} {
			if paths, err := filepath.Glob(filepath.Join(k.rootDir(), pattern)); err != nil || len(paths) != want {
				return fmt.Errorf("the host has %q (%w)", paths, err)
			}
		}
		return nil
	})
}

// wantNoRestart checks that no container of the pods has restarted.
func (d *csiDriver) wantNoRestart(pods ...*v1.Pod) {
	d.k.Helper()
	for _, pod := range pods {
		for _, status := range d.k.awaitPodReady(pod).Status.ContainerStatuses {
			if status.RestartCount > 0 {
				d.k.Errorf("container %s of pod %s has restarted: %v", status.Name, pod.Name, status.LastTerminationState)
			}
		}
	}
}
