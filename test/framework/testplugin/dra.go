// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testplugin

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"

	"google.golang.org/grpc"
	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	healthv1 "k8s.io/kubelet/pkg/apis/dra-health/v1"
	drav1 "k8s.io/kubelet/pkg/apis/dra/v1"
	registerapi "k8s.io/kubelet/pkg/apis/pluginregistration/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// DRADriver is a DRA driver in the test process. Its CDI devices set the variable DEVICE, and it fails the test if a device is prepared
// for two claims at once.
type DRADriver struct {
	drav1.UnimplementedDRAPluginServer
	healthv1.UnimplementedDRAResourceHealthServer
	fixture *framework.Fixture
	Name    string
	Gate    CallGate
	Health  chan *healthv1.DeviceHealth
	stop    func()

	mu       sync.Mutex
	prepared map[string]string // claim name by device
}

var draDevices = []string{"gpu-0", "gpu-1"}

// NodePrepareResources implements the DRA plugin service.
func (d *DRADriver) NodePrepareResources(ctx context.Context, r *drav1.NodePrepareResourcesRequest) (*drav1.NodePrepareResourcesResponse, error) {
	response := &drav1.NodePrepareResourcesResponse{Claims: map[string]*drav1.NodePrepareResourceResponse{}}
	for _, ref := range r.GetClaims() {
		claim, err := d.fixture.Client().ResourceV1().ResourceClaims(ref.GetNamespace()).Get(ctx, ref.GetName(), metav1.GetOptions{})
		if err != nil {
			return nil, err
		}
		if claim.Status.Allocation == nil { // its pod was force-deleted
			return nil, fmt.Errorf("claim %s is not allocated", claim.Name)
		}
		device := claim.Status.Allocation.Devices.Results[0].Device
		d.mu.Lock()
		if other := d.prepared[device]; other != "" && other != claim.Name {
			d.fixture.Errorf("%s is prepared for claim %s while claim %s has it", device, claim.Name, other)
		}
		d.prepared[device] = claim.Name
		d.mu.Unlock()
		response.Claims[ref.GetUid()] = &drav1.NodePrepareResourceResponse{Devices: []*drav1.Device{
			{PoolName: d.fixture.NodeName, DeviceName: device, CdiDeviceIds: []string{"example.com/gpu=" + device}},
		}}
	}
	return response, nil
}

// NodeUnprepareResources implements the DRA plugin service.
func (d *DRADriver) NodeUnprepareResources(_ context.Context, r *drav1.NodeUnprepareResourcesRequest) (*drav1.NodeUnprepareResourcesResponse, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	response := &drav1.NodeUnprepareResourcesResponse{Claims: map[string]*drav1.NodeUnprepareResourceResponse{}}
	for _, ref := range r.GetClaims() {
		maps.DeleteFunc(d.prepared, func(_, claim string) bool { return claim == ref.GetName() })
		response.Claims[ref.GetUid()] = &drav1.NodeUnprepareResourceResponse{}
	}
	return response, nil
}

// NodeWatchResources implements the DRA health service.
func (d *DRADriver) NodeWatchResources(_ *healthv1.NodeWatchResourcesRequest, stream grpc.ServerStreamingServer[healthv1.NodeWatchResourcesResponse]) error {
	for {
		select {
		case health := <-d.Health:
			if err := stream.Send(&healthv1.NodeWatchResourcesResponse{Devices: []*healthv1.DeviceHealth{health}}); err != nil {
				return err
			}
		case <-stream.Context().Done():
			return nil
		}
	}
}

// AwaitPrepared waits until exactly these claims are prepared and recorded.
func (d *DRADriver) AwaitPrepared(claims ...string) {
	d.fixture.Helper()
	poll.Eventually(d.fixture.T, framework.Timeout, fmt.Sprintf("the prepared claims are %q", claims), func() error {
		d.mu.Lock()
		defer d.mu.Unlock()
		if got := slices.Sorted(maps.Values(d.prepared)); !slices.Equal(got, claims) {
			return fmt.Errorf("they are %q", got)
		}
		return nil
	})
	AwaitRecords(d.fixture, "claims", len(claims))
}

// NewDRADriver publishes the devices, their class and their CDI spec, and serves the driver's endpoint.
func NewDRADriver(f *framework.Fixture) *DRADriver {
	f.Helper()
	d := &DRADriver{fixture: f, Name: f.NodeName + ".example.com", prepared: map[string]string{}, Health: make(chan *healthv1.DeviceHealth, 1)}
	slice := &resourcev1.ResourceSlice{Name: d.Name, Spec: resourcev1.ResourceSliceSpec{
		Driver: d.Name, NodeName: &f.NodeName, Pool: resourcev1.ResourcePool{Name: f.NodeName, ResourceSliceCount: 1},
	}}
	var specs []string
	for _, device := range draDevices {
		slice.Spec.Devices = append(slice.Spec.Devices, resourcev1.Device{Name: device})
		specs = append(specs, fmt.Sprintf(`{"name": %q, "containerEdits": {"env": ["DEVICE=%[1]s"]}}`, device))
	}
	_, err := f.Host.Exec(f.Context(), "sh", "-c", `mkdir -p /run/cdi && echo "$0" > /run/cdi/.new && mv /run/cdi/.new /run/cdi/gpu.json`,
		`{"cdiVersion": "0.5.0", "kind": "example.com/gpu", "devices": [`+strings.Join(specs, ",")+`]}`)
	framework.Must(f.T, err)
	_, err = f.Client().ResourceV1().ResourceSlices().Create(f.Context(), slice, metav1.CreateOptions{})
	framework.Must(f.T, err)
	_, err = f.Client().ResourceV1().DeviceClasses().Create(f.Context(), &resourcev1.DeviceClass{
		Name: d.Name,
		Spec: resourcev1.DeviceClassSpec{Selectors: []resourcev1.DeviceSelector{{CEL: &resourcev1.CELDeviceSelector{Expression: `device.driver == "` + d.Name + `"`}}}},
	}, metav1.CreateOptions{})
	framework.Must(f.T, err)
	d.stop = servePlugin(f, "plugins/"+d.Name+"/dra.sock", &d.Gate, func(server *grpc.Server) {
		drav1.RegisterDRAPluginServer(server, d)
		healthv1.RegisterDRAResourceHealthServer(server, d)
	})
	return d
}

// Info returns what the driver reports at its registration.
func (d *DRADriver) Info() *registerapi.PluginInfo {
	return &registerapi.PluginInfo{
		Type: registerapi.DRAPlugin, Name: d.Name, Endpoint: "/var/lib/kubelet/plugins/" + d.Name + "/dra.sock",
		SupportedVersions: []string{drav1.DRAPluginService, healthv1.DRAResourceHealthService},
	}
}

// Register offers the driver to the host, and fails the test if it is rejected.
func (d *DRADriver) Register() {
	d.fixture.Helper()
	if _, status := RegisterPlugin(d.fixture, &d.Gate, d.Info()); !status.GetPluginRegistered() {
		d.fixture.Fatalf("the driver was rejected: %s", status.GetError())
	}
}

// CreatePod creates a claim for one device and a pod of the same name, which appends its device to the mark of that name.
func (d *DRADriver) CreatePod(name string, edit ...func(*v1.Pod)) *v1.Pod {
	f := d.fixture
	f.Helper()
	_, err := f.Client().ResourceV1().ResourceClaims(f.Namespace).Create(f.Context(), &resourcev1.ResourceClaim{
		Name: name,
		Spec: resourcev1.ResourceClaimSpec{Devices: resourcev1.DeviceClaim{Requests: []resourcev1.DeviceRequest{
			{Name: "gpu", Exactly: &resourcev1.ExactDeviceRequest{DeviceClassName: d.Name}},
		}}},
	}, metav1.CreateOptions{})
	framework.Must(f.T, err)
	pod := f.NewPod(name, `trap "exit 0" TERM; echo $DEVICE >> /marks/`+name+`; until rm /marks/exit-`+name+` 2>/dev/null; do sleep 0.2; done`, edit...)
	pod.Spec.ResourceClaims = []v1.PodResourceClaim{{Name: "gpu", ResourceClaimName: &name}}
	pod.Spec.Containers[0].Resources.Claims = []v1.ResourceClaim{{Name: "gpu"}}
	return f.CreatePod(pod)
}

// AwaitDevice waits until the pod's container has run this many times, always with the same device, and returns that device.
func (d *DRADriver) AwaitDevice(pod *v1.Pod, runs int) string {
	d.fixture.Helper()
	d.fixture.AwaitMarkLines(pod.Name, runs)
	content, err := os.ReadFile(d.fixture.MarkPath(pod.Name))
	framework.Must(d.fixture.T, err)
	devices := strings.Fields(string(content))
	if len(devices) != runs || len(slices.Compact(slices.Clone(devices))) != 1 || !slices.Contains(draDevices, devices[0]) {
		d.fixture.Fatalf("pod %s ran with the devices %q, want %d runs with one device", pod.Name, devices, runs)
	}
	return devices[0]
}
