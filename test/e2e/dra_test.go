// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"google.golang.org/grpc"
	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	healthv1 "k8s.io/kubelet/pkg/apis/dra-health/v1"
	drav1 "k8s.io/kubelet/pkg/apis/dra/v1"
	registerapi "k8s.io/kubelet/pkg/apis/pluginregistration/v1"

	"github.com/tombolo-dev/tombolo/test/pluginrig"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// draDriver is a DRA driver in the test process. Its CDI devices set the variable DEVICE, and it fails the test if a device is prepared
// for two claims at once.
type draDriver struct {
	drav1.UnimplementedDRAPluginServer
	healthv1.UnimplementedDRAResourceHealthServer
	k      *tester
	name   string
	gate   callGate
	health chan *healthv1.DeviceHealth
	stop   func()

	mu       sync.Mutex
	prepared map[string]string // claim name by device
}

var draDevices = []string{"gpu-0", "gpu-1"}

func (d *draDriver) NodePrepareResources(ctx context.Context, r *drav1.NodePrepareResourcesRequest) (*drav1.NodePrepareResourcesResponse, error) {
	response := &drav1.NodePrepareResourcesResponse{Claims: map[string]*drav1.NodePrepareResourceResponse{}}
	for _, ref := range r.GetClaims() {
		claim, err := d.k.client().ResourceV1().ResourceClaims(ref.GetNamespace()).Get(ctx, ref.GetName(), metav1.GetOptions{})
		if err != nil {
			return nil, err
		}
		if claim.Status.Allocation == nil { // its pod was force-deleted
			return nil, fmt.Errorf("claim %s is not allocated", claim.Name)
		}
		device := claim.Status.Allocation.Devices.Results[0].Device
		d.mu.Lock()
		if other := d.prepared[device]; other != "" && other != claim.Name {
			d.k.Errorf("%s is prepared for claim %s while claim %s has it", device, claim.Name, other)
		}
		d.prepared[device] = claim.Name
		d.mu.Unlock()
		response.Claims[ref.GetUid()] = &drav1.NodePrepareResourceResponse{Devices: []*drav1.Device{
			{PoolName: d.k.name, DeviceName: device, CdiDeviceIds: []string{"example.com/gpu=" + device}},
		}}
	}
	return response, nil
}

func (d *draDriver) NodeUnprepareResources(_ context.Context, r *drav1.NodeUnprepareResourcesRequest) (*drav1.NodeUnprepareResourcesResponse, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	response := &drav1.NodeUnprepareResourcesResponse{Claims: map[string]*drav1.NodeUnprepareResourceResponse{}}
	for _, ref := range r.GetClaims() {
		maps.DeleteFunc(d.prepared, func(_, claim string) bool { return claim == ref.GetName() })
		response.Claims[ref.GetUid()] = &drav1.NodeUnprepareResourceResponse{}
	}
	return response, nil
}

func (d *draDriver) NodeWatchResources(_ *healthv1.NodeWatchResourcesRequest, stream grpc.ServerStreamingServer[healthv1.NodeWatchResourcesResponse]) error {
	for {
		select {
		case health := <-d.health:
			if err := stream.Send(&healthv1.NodeWatchResourcesResponse{Devices: []*healthv1.DeviceHealth{health}}); err != nil {
				return err
			}
		case <-stream.Context().Done():
			return nil
		}
	}
}

// awaitPrepared waits until exactly these claims are prepared and recorded.
func (d *draDriver) awaitPrepared(claims ...string) {
	d.k.Helper()
	eventually(d.k.T, usual, fmt.Sprintf("the prepared claims are %q", claims), func() error {
		d.mu.Lock()
		defer d.mu.Unlock()
		if got := slices.Sorted(maps.Values(d.prepared)); !slices.Equal(got, claims) {
			return fmt.Errorf("they are %q", got)
		}
		return nil
	})
	awaitRecords(d.k, "claims", len(claims))
}

// newDRADriver publishes the devices, their class and their CDI spec, and serves the driver's endpoint.
func newDRADriver(k *tester) *draDriver {
	k.Helper()
	d := &draDriver{k: k, name: k.name + ".example.com", prepared: map[string]string{}, health: make(chan *healthv1.DeviceHealth, 1)}
	slice := &resourcev1.ResourceSlice{ObjectMeta: metav1.ObjectMeta{Name: d.name}, Spec: resourcev1.ResourceSliceSpec{
		Driver: d.name, NodeName: &k.name, Pool: resourcev1.ResourcePool{Name: k.name, ResourceSliceCount: 1},
	}}
	var specs []string
	for _, device := range draDevices {
		slice.Spec.Devices = append(slice.Spec.Devices, resourcev1.Device{Name: device})
		specs = append(specs, fmt.Sprintf(`{"name": %q, "containerEdits": {"env": ["DEVICE=%[1]s"]}}`, device))
	}
	_, err := k.host.Exec(k.Context(), "sh", "-c", `mkdir -p /run/cdi && echo "$0" > /run/cdi/.new && mv /run/cdi/.new /run/cdi/gpu.json`,
		`{"cdiVersion": "0.5.0", "kind": "example.com/gpu", "devices": [`+strings.Join(specs, ",")+`]}`)
	must(k.T, err)
	_, err = k.client().ResourceV1().ResourceSlices().Create(k.Context(), slice, metav1.CreateOptions{})
	must(k.T, err)
	_, err = k.client().ResourceV1().DeviceClasses().Create(k.Context(), &resourcev1.DeviceClass{
		ObjectMeta: metav1.ObjectMeta{Name: d.name},
		Spec:       resourcev1.DeviceClassSpec{Selectors: []resourcev1.DeviceSelector{{CEL: &resourcev1.CELDeviceSelector{Expression: `device.driver == "` + d.name + `"`}}}},
	}, metav1.CreateOptions{})
	must(k.T, err)
	d.stop = servePlugin(k, "plugins/"+d.name+"/dra.sock", &d.gate, func(server *grpc.Server) {
		drav1.RegisterDRAPluginServer(server, d)
		healthv1.RegisterDRAResourceHealthServer(server, d)
	})
	return d
}

func (d *draDriver) info() *registerapi.PluginInfo {
	return &registerapi.PluginInfo{
		Type: registerapi.DRAPlugin, Name: d.name, Endpoint: "/var/lib/kubelet/plugins/" + d.name + "/dra.sock",
		SupportedVersions: []string{drav1.DRAPluginService, healthv1.DRAResourceHealthService},
	}
}

func (d *draDriver) register() {
	d.k.Helper()
	if _, status := registerPlugin(d.k, &d.gate, d.info()); !status.GetPluginRegistered() {
		d.k.Fatalf("the driver was rejected: %s", status.GetError())
	}
}

// createPod creates a claim for one device and a pod of the same name, which appends its device to the mark of that name.
func (d *draDriver) createPod(name string, edit ...func(*v1.Pod)) *v1.Pod {
	k := d.k
	k.Helper()
	_, err := k.client().ResourceV1().ResourceClaims(k.namespace).Create(k.Context(), &resourcev1.ResourceClaim{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		Spec: resourcev1.ResourceClaimSpec{Devices: resourcev1.DeviceClaim{Requests: []resourcev1.DeviceRequest{
			{Name: "gpu", Exactly: &resourcev1.ExactDeviceRequest{DeviceClassName: d.name}},
		}}},
	}, metav1.CreateOptions{})
	must(k.T, err)
	pod := k.pod(name, `trap "exit 0" TERM; echo $DEVICE >> /marks/`+name+`; until rm /marks/exit-`+name+` 2>/dev/null; do sleep 0.2; done`, edit...)
	pod.Spec.ResourceClaims = []v1.PodResourceClaim{{Name: "gpu", ResourceClaimName: &name}}
	pod.Spec.Containers[0].Resources.Claims = []v1.ResourceClaim{{Name: "gpu"}}
	return k.create(pod)
}

// awaitDevice waits until the pod's container has run this many times, always with the same device, and returns that device.
func (d *draDriver) awaitDevice(pod *v1.Pod, runs int) string {
	d.k.Helper()
	d.k.awaitLines(pod.Name, runs)
	content, err := os.ReadFile(d.k.mark(pod.Name))
	must(d.k.T, err)
	devices := strings.Fields(string(content))
	if len(devices) != runs || len(slices.Compact(slices.Clone(devices))) != 1 || !slices.Contains(draDevices, devices[0]) {
		d.k.Fatalf("pod %s ran with the devices %q, want %d runs with one device", pod.Name, devices, runs)
	}
	return devices[0]
}

func TestDRACallsSurviveOutages(t *testing.T) {
	onEachLink(t, "dra", func(k *tester) {
		d := newDRADriver(k)
		d.register()
		bystander := d.createPod("bystander")
		taken := d.awaitDevice(bystander, 1)
		for _, fault := range pluginFaults {
			var pod *v1.Pod
			interruptCall(k, fault, &d.gate, "NodePrepareResources", func() { pod = d.createPod(fault.name) }, nil)
			if d.awaitDevice(pod, 1) == taken {
				k.Errorf("pod %s got the bystander's %s", pod.Name, taken)
			}
			interruptCall(k, fault, &d.gate, "NodeUnprepareResources", func() { k.remove(pod) }, nil)
			k.awaitGone(pod, usual)
			d.awaitDevice(pod, 1)
			d.awaitPrepared("bystander")
		}

		// Only the record lists a claim whose pod was force-deleted before the node learned that the claim was prepared.
		var pod *v1.Pod
		interruptCall(k, killNodeFault, &d.gate, "NodePrepareResources", func() { pod = d.createPod("forced") }, func() { k.forceRemove(pod) })
		d.awaitPrepared("bystander")

		d.awaitDevice(bystander, 1)
		k.remove(bystander)
		k.awaitGone(bystander, usual)
		d.awaitPrepared()
	})
}

func TestRegistrationSurvivesOutages(t *testing.T) {
	onEachLink(t, "registry", func(k *tester) {
		d := newDRADriver(k)
		for _, fault := range pluginFaults {
			for _, method := range []string{"GetInfo", "NotifyRegistrationStatus"} {
				var r *pluginrig.Registration
				interruptCall(k, fault, &d.gate, method, func() { r = offerPlugin(k, &d.gate, d.info()) }, nil)
				if status := awaitRegistration(k, r); !status.GetPluginRegistered() {
					k.Fatalf("the driver was rejected: %s", status.GetError())
				}
				pod := d.createPod(strings.ToLower(fault.name + "-" + method))
				d.awaitDevice(pod, 1)
				k.remove(pod)
				k.awaitGone(pod, usual)
				r.Stop()
			}
		}
		d.awaitPrepared()
	})
}

func TestDRAHealthPolicyAndDamagedRecords(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	s := require(t).newSite("dra-policy")
	policy := filepath.Join(t.TempDir(), "policy.yaml")
	allow := func(rules string) {
		must(t, os.WriteFile(policy, []byte("apiVersion: tombolo.dev/v1alpha1\nkind: HostPolicy\nallow:\n  hostPaths: [{path: "+
			filepath.Join(s.env.cluster.StateDir(), "hosts", s.name, "marks")+"}]\n"+rules), 0o644))
	}
	allow("")
	s.hostArgs = []string{"--policy", policy}
	s.startFor(t)
	k := on(t, s)
	restartHost := func(rules string) {
		allow(rules)
		k.stopHost()
		must(t, k.startHost())
	}
	d := newDRADriver(k)
	if _, status := registerPlugin(k, &d.gate, d.info()); status.GetPluginRegistered() || !strings.Contains(status.GetError(), "allow.plugins.dra") {
		t.Fatalf("registration under a policy without plugins: %v", status)
	}
	pod := d.createPod("first")
	k.awaitEvent(pod, "FailedPrepareDynamicResources", "allow.plugins.dra")

	driverAllowed := "  plugins: {dra: [" + d.name + "]}\n"
	restartHost(driverAllowed)
	k.awaitEvent(pod, "Failed", "allow.cdiDevices")
	restartHost(driverAllowed + "  cdiDevices: [example.com/gpu]\n")
	device := d.awaitDevice(pod, 1)

	d.health <- &healthv1.DeviceHealth{
		Device: &healthv1.DeviceIdentifier{PoolName: k.name, DeviceName: device}, Health: healthv1.HealthStatus_UNHEALTHY, Message: "too hot",
		HealthCheckTimeoutSeconds: 3600,
	}
	k.await(pod, usual, "the device is unhealthy", func(pod *v1.Pod) error {
		want := []string{"claim:gpu example.com/gpu=" + device + " Unhealthy too hot"}
		var got []string
		for _, status := range pod.Status.ContainerStatuses[0].AllocatedResourcesStatus {
			for _, r := range status.Resources {
				if r.Message != nil {
					got = append(got, fmt.Sprintf("%s %s %s %s", status.Name, r.ResourceID, r.Health, *r.Message))
				}
			}
		}
		if !slices.Equal(got, want) {
			return fmt.Errorf("got %v", pod.Status.ContainerStatuses[0].AllocatedResourcesStatus)
		}
		return nil
	})

	damaged := filepath.Join(k.rootDir(), "plugin-records", "claims", "damaged.json")
	must(t, os.WriteFile(damaged, []byte("{"), 0o600))
	k.killNode(t)
	k.restartNode(t)
	second := d.createPod("second")
	k.awaitEvent(second, "FailedPrepareDynamicResources", "damaged.json")
	k.put("exit-first") // a container whose own record is intact still restarts
	d.awaitDevice(pod, 2)
	must(t, os.Remove(damaged))
	k.killNode(t)
	k.restartNode(t)
	d.awaitDevice(second, 1)
}
