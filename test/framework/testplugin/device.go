// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testplugin

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	deviceapi "k8s.io/kubelet/pkg/apis/deviceplugin/v1beta1"
	podresourcesapi "k8s.io/kubelet/pkg/apis/podresources/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/pluginrig"
	"github.com/tombolo-dev/tombolo/test/poll"
)

const (
	// WidgetResource is served by a WidgetPlugin.
	WidgetResource = "example.com/widget"
	widgetSocket   = "device-plugins/widget.sock"
)

// WithExtendedResource requests an extended resource for the first container.
func WithExtendedResource(name v1.ResourceName, count int64) func(*v1.Pod) {
	return func(p *v1.Pod) {
		p.Spec.Containers[0].Resources.Limits = v1.ResourceList{name: *resource.NewQuantity(count, resource.DecimalSI)}
	}
}

// AwaitDevices waits for a resource's allocatable and capacity in the Node, as in "1/2".
func AwaitDevices(f *framework.Fixture, name, want string) {
	f.Helper()
	name = strings.ReplaceAll(name, ".", `\.`)
	framework.AwaitNodeField(f, ".status.allocatable."+name+"}/{.status.capacity."+name, want)
}

// listedDevices returns the device IDs in the pod-resources API, by pod name.
func listedDevices(f *framework.Fixture) (map[string][]string, error) {
	conn, err := pluginrig.DialKubelet(filepath.Join(f.RootDir(), "pod-resources"))
	framework.Must(f.T, err)
	defer conn.Close()
	list, err := podresourcesapi.NewPodResourcesListerClient(conn).List(f.Context(), &podresourcesapi.ListPodResourcesRequest{})
	ids := map[string][]string{}
	for _, pod := range list.GetPodResources() {
		ids[pod.GetName()] = nil
		for _, devices := range pod.GetContainers()[0].GetDevices() {
			ids[pod.GetName()] = append(ids[pod.GetName()], devices.GetDeviceIds()...)
		}
	}
	return ids, err
}

// AwaitListed waits until the pod-resources API lists this many pods, and this many different devices.
func AwaitListed(f *framework.Fixture, pods, devices int) {
	f.Helper()
	poll.Eventually(f.T, framework.Timeout, fmt.Sprintf("the pod-resources API lists %d pods with %d devices", pods, devices), func() error {
		listed, err := listedDevices(f)
		var all []string
		for _, ids := range listed {
			all = append(all, ids...)
		}
		if slices.Sort(all); err == nil && (len(listed) != pods || len(all) != devices || len(slices.Compact(all)) != devices) {
			err = fmt.Errorf("it has %q", listed)
		}
		return err
	})
}

// WidgetPlugin is a device plugin in the test process that offers all optional calls.
type WidgetPlugin struct {
	*pluginrig.DevicePlugin
	fixture *framework.Fixture
	Gate    CallGate
	stop    func()
}

// StartWidgetPlugin runs a device plugin with these devices, and returns when the Node has them.
func StartWidgetPlugin(f *framework.Fixture, ids ...string) *WidgetPlugin {
	f.Helper()
	p := &WidgetPlugin{DevicePlugin: pluginrig.NewDevicePlugin(ids...), fixture: f, stop: func() {}}
	p.Options = &deviceapi.DevicePluginOptions{PreStartRequired: true, GetPreferredAllocationAvailable: true}
	p.keepRegistered()
	AwaitDevices(f, WidgetResource, fmt.Sprintf("%d/%[1]d", len(ids)))
	return p
}

// keepRegistered registers the plugin if its socket is missing, as a real plugin does.
func (p *WidgetPlugin) keepRegistered() {
	p.fixture.Helper()
	if _, err := os.Stat(filepath.Join(p.fixture.RootDir(), widgetSocket)); err == nil {
		return
	}
	p.stop()
	request := &deviceapi.RegisterRequest{Version: deviceapi.Version, ResourceName: WidgetResource, Endpoint: filepath.Base(widgetSocket)}
	framework.Must(p.fixture.T, pluginrig.RegisterDevicePlugin(p.fixture.Context(), p.fixture.RootDir(), request, func() { p.stop = servePlugin(p.fixture, widgetSocket, &p.Gate, p.Register) }))
}

// AwaitStarts waits for the devices of a StartWidgetPod's starts.
func (p *WidgetPlugin) AwaitStarts(name string, want ...string) {
	p.fixture.Helper()
	var got []string
	poll.Eventually(p.fixture.T, framework.Timeout, fmt.Sprintf("%d starts of pod %s", len(want), name), func() error {
		p.keepRegistered()
		content, _ := os.ReadFile(p.fixture.MarkPath(name))
		if got = strings.Fields(string(content)); len(got) < len(want) {
			return poll.ErrNotYet
		}
		return nil
	})
	if !slices.Equal(got, want) {
		p.fixture.Errorf("pod %s started with the devices %q, want %q", name, got, want)
	}
}

// StartWidgetPod adds its device to the mark NAME at each start, and exits once for each mark NAME-exit.
func StartWidgetPod(f *framework.Fixture, name string) *v1.Pod {
	script := strings.Replace(framework.ExitsOnRequest(name, 1), "echo x", "echo ${DEVICES:-none}", 1)
	return f.CreatePod(f.NewPod(name, script, framework.TolerateNodeOutages, WithExtendedResource(WidgetResource, 1)))
}
