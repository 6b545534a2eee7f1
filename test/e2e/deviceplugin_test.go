// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	deviceapi "k8s.io/kubelet/pkg/apis/deviceplugin/v1beta1"
	podresourcesapi "k8s.io/kubelet/pkg/apis/podresources/v1"

	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/pluginrig"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	// fuseResource and videoResource are served by generic-device-plugin.
	fuseResource  = "devic.es/fuse"
	videoResource = "devic.es/video"
	// widgetResource is served by a widgetPlugin.
	widgetResource = "example.com/widget"
	widgetSocket   = "device-plugins/widget.sock"
)

func extendedResource(name v1.ResourceName, count int64) func(*v1.Pod) {
	return func(p *v1.Pod) {
		p.Spec.Containers[0].Resources.Limits = v1.ResourceList{name: *resource.NewQuantity(count, resource.DecimalSI)}
	}
}

// awaitDevices waits for a resource's allocatable and capacity in the Node, as in "1/2".
func awaitDevices(k *tester, name, want string) {
	k.Helper()
	name = strings.ReplaceAll(name, ".", `\.`)
	awaitNodeField(k, ".status.allocatable."+name+"}/{.status.capacity."+name, want)
}

// deployGenericDevicePlugin creates a DaemonSet with the privileges and hostPaths of the plugin's own manifest, and returns its pod.
func deployGenericDevicePlugin(k *tester) (pod *v1.Pod) {
	k.Helper()
	if _, err := k.host.Exec(k.Context(), "test", "-c", "/dev/fuse"); err != nil {
		k.Skip("the host has no /dev/fuse")
	}
	must(k.T, k.host.ImportPluginImages(k.Context(), images.GenericDevicePlugin))
	labels := map[string]string{"app.kubernetes.io/name": "generic-device-plugin"}
	spec := v1.PodSpec{
		NodeSelector: map[string]string{v1.LabelHostname: k.name}, Tolerations: []v1.Toleration{{Operator: v1.TolerationOpExists}},
		Containers: []v1.Container{{
			Name: "plugin", Image: images.GenericDevicePlugin, ImagePullPolicy: v1.PullNever, SecurityContext: &v1.SecurityContext{Privileged: new(true)},
			Args: []string{
				"--device", "{name: fuse, groups: [{count: 2, paths: [{path: /dev/fuse}]}]}", "--device", "{name: video, groups: [{paths: [{path: /dev/video0}]}]}",
			},
		}},
	}
	for _, path := range []string{"/var/lib/kubelet/device-plugins", "/dev"} {
		spec.Volumes = append(spec.Volumes, v1.Volume{Name: filepath.Base(path), VolumeSource: v1.VolumeSource{HostPath: &v1.HostPathVolumeSource{Path: path}}})
		spec.Containers[0].VolumeMounts = append(spec.Containers[0].VolumeMounts, v1.VolumeMount{Name: filepath.Base(path), MountPath: path})
	}
	_, err := k.client().AppsV1().DaemonSets(k.namespace).Create(k.Context(), &appsv1.DaemonSet{
		ObjectMeta: metav1.ObjectMeta{Name: "generic-device-plugin"},
		Spec: appsv1.DaemonSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels}, Template: v1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: spec},
		},
	}, metav1.CreateOptions{})
	must(k.T, err)
	eventually(k.T, usual, "the DaemonSet has a pod", func() error {
		list, err := k.client().CoreV1().Pods(k.namespace).List(k.Context(), metav1.ListOptions{})
		if err != nil || len(list.Items) == 0 {
			return errors.Join(err, errNotYet)
		}
		pod = &list.Items[0]
		return nil
	})
	return pod
}

// fusePod becomes Ready only if it can open /dev/fuse.
func fusePod(k *tester, name string, edit ...func(*v1.Pod)) *v1.Pod {
	return k.create(k.pod(name, "test -c /dev/fuse && exec 3<>/dev/fuse && touch /marks/"+name+" && exec sleep 1d",
		append(edit, everlasting, extendedResource(fuseResource, 1))...))
}

// listedDevices returns the device IDs in the pod-resources API, by pod name.
func listedDevices(k *tester) (map[string][]string, error) {
	conn, err := pluginrig.DialKubelet(filepath.Join(k.rootDir(), "pod-resources"))
	must(k.T, err)
	defer conn.Close()
	list, err := podresourcesapi.NewPodResourcesListerClient(conn).List(k.Context(), &podresourcesapi.ListPodResourcesRequest{})
	ids := map[string][]string{}
	for _, pod := range list.GetPodResources() {
		ids[pod.GetName()] = nil
		for _, devices := range pod.GetContainers()[0].GetDevices() {
			ids[pod.GetName()] = append(ids[pod.GetName()], devices.GetDeviceIds()...)
		}
	}
	return ids, err
}

// awaitListed waits until the pod-resources API lists this many pods, and this many different devices.
func awaitListed(k *tester, pods, devices int) {
	k.Helper()
	eventually(k.T, usual, fmt.Sprintf("the pod-resources API lists %d pods with %d devices", pods, devices), func() error {
		listed, err := listedDevices(k)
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

func TestGenericDevicePluginOverSSH(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	s := require(t).newSite("fuse-ssh")
	must(t, s.reachBy("ssh"))
	s.startFor(t)
	k := on(t, s)
	plugin := k.hold(deployGenericDevicePlugin(k))
	awaitDevices(k, fuseResource, "2/2")
	k.awaitPhase(k.create(k.pod("without", "test ! -e /dev/fuse", restart(v1.RestartPolicyNever))), v1.PodSucceeded)
	first := k.hold(fusePod(k, "first"))
	k.awaitMark("first")
	awaitRecords(k, "pod-resources", 0)
	awaitListed(k, 2, 1)

	// The plugin takes several seconds to register with the next host process. The second pod bypasses the scheduler to arrive before.
	must(t, syscall.Kill(sshSession(t, s), syscall.SIGKILL))
	second := fusePod(k, "second", k.here)
	k.awaitMark("second")
	awaitDevices(k, fuseResource, "2/2")
	awaitListed(k, 3, 2)
	k.requireUnchanged(first)
	k.requireUnchanged(plugin)

	k.forceRemove(first.pod)
	third := fusePod(k, "third")
	k.awaitMark("third")
	awaitListed(k, 3, 2)
	for _, pod := range []*v1.Pod{second, third} {
		k.remove(pod)
	}
	awaitRecords(k, "devices", 0)
	awaitListed(k, 1, 0)
	k.kubectl("delete", "daemonset", "generic-device-plugin")
	awaitDevices(k, fuseResource, "0/2")
}

func TestHostPolicyRestrictsDevicePlugins(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	rules, marks := filepath.Join(t.TempDir(), "policy.yaml"), filepath.Join(require(t).cluster.StateDir(), "hosts", "fuse-policy", "marks")
	allow := func(more string) {
		must(t, os.WriteFile(rules, fmt.Appendf(nil,
			"{apiVersion: tombolo.dev/v1alpha1, kind: HostPolicy, allow: {privileged: true, hostPaths: [{path: %q}, {path: /dev}], %s}}", marks, more), 0o600))
	}
	allow("")
	k := on(t, require(t).ownSite(t, "fuse-policy", "--policy", rules))
	restartAllowing := func(more string) {
		k.stopHost()
		allow(more)
		must(t, k.reviveHost(t.Context()))
	}
	k.awaitEvent(deployGenericDevicePlugin(k), "FailedMount", "(allow.plugins)")

	const fusePlugin = "plugins: {devicePlugins: [" + fuseResource + "]}"
	restartAllowing(fusePlugin)
	awaitDevices(k, fuseResource, "2/2")
	awaitNodeEvents(k, "FailedPluginRegistration", `host policy does not allow the device plugin "`+videoResource+`" (allow.plugins.devicePlugins)`)
	awaitDevices(k, videoResource, "/")
	denied := k.awaitPhase(k.create(k.pod("video", "true", k.here, extendedResource(videoResource, 1))), v1.PodFailed)
	if denied.Status.Reason != "UnexpectedAdmissionError" || !strings.Contains(denied.Status.Message, "allow.plugins.devicePlugins") {
		t.Errorf("the pod of a denied plugin has the status %+v", denied.Status)
	}
	k.awaitEvent(fusePod(k, "fuse"), "Failed", "host policy does not allow device /dev/fuse (allow.devices)")

	restartAllowing(fusePlugin + ", devices: [/dev/fuse]")
	k.awaitMark("fuse")
}

// widgetPlugin is a device plugin in the test process that offers all optional calls.
type widgetPlugin struct {
	*pluginrig.DevicePlugin
	k    *tester
	gate callGate
	stop func()
}

func startWidgetPlugin(k *tester, ids ...string) *widgetPlugin {
	k.Helper()
	p := &widgetPlugin{DevicePlugin: pluginrig.NewDevicePlugin(ids...), k: k, stop: func() {}}
	p.Options = &deviceapi.DevicePluginOptions{PreStartRequired: true, GetPreferredAllocationAvailable: true}
	p.keepRegistered()
	awaitDevices(k, widgetResource, fmt.Sprintf("%d/%[1]d", len(ids)))
	return p
}

// keepRegistered registers the plugin if its socket is missing, as a real plugin does.
func (p *widgetPlugin) keepRegistered() {
	p.k.Helper()
	if _, err := os.Stat(filepath.Join(p.k.rootDir(), widgetSocket)); err == nil {
		return
	}
	p.stop()
	request := &deviceapi.RegisterRequest{Version: deviceapi.Version, ResourceName: widgetResource, Endpoint: filepath.Base(widgetSocket)}
	must(p.k.T, pluginrig.RegisterDevicePlugin(p.k.Context(), p.k.rootDir(), request, func() { p.stop = servePlugin(p.k, widgetSocket, &p.gate, p.Register) }))
}

// awaitStarts waits for the devices of a widgetPod's starts.
func (p *widgetPlugin) awaitStarts(name string, want ...string) {
	p.k.Helper()
	var got []string
	eventually(p.k.T, usual, fmt.Sprintf("%d starts of pod %s", len(want), name), func() error {
		p.keepRegistered()
		content, _ := os.ReadFile(p.k.mark(name))
		if got = strings.Fields(string(content)); len(got) < len(want) {
			return errNotYet
		}
		return nil
	})
	if !slices.Equal(got, want) {
		p.k.Errorf("pod %s started with the devices %q, want %q", name, got, want)
	}
}

// widgetPod adds its device to the mark NAME at each start, and exits once for each mark NAME-exit.
func widgetPod(k *tester, name string) *v1.Pod {
	script := strings.Replace(exitsOnRequest(name, 1), "echo x", "echo ${DEVICES:-none}", 1)
	return k.create(k.pod(name, script, everlasting, extendedResource(widgetResource, 1)))
}

// TestInterruptedDevicePluginCalls has two devices. One pod holds the first throughout, so each interrupted pod must get the second.
func TestInterruptedDevicePluginCalls(t *testing.T) {
	onEachLink(t, "widgets", func(k *tester) {
		plugin := startWidgetPlugin(k, "a", "b")
		bystander := k.hold(widgetPod(k, "bystander"))
		for _, fault := range pluginFaults {
			for _, method := range []string{"GetPreferredAllocation", "Allocate", "PreStartContainer"} {
				var pod *v1.Pod
				name := fault.name + "-" + strings.ToLower(method)
				interruptCall(k, fault, &plugin.gate, method, func() { pod = widgetPod(k, name) }, nil)
				plugin.awaitStarts(name, "a")
				if pod = k.awaitPodReady(pod); pod.Status.ContainerStatuses[0].RestartCount != 0 {
					k.Errorf("pod %s was restarted", name)
				}
				k.remove(pod)
				k.awaitGone(pod, usual)
				awaitRecords(k, "devices", 1)
			}
		}

		// The next node process never sees this pod, so only the record identifies its device.
		var deleted *v1.Pod
		interruptCall(k, pluginFaults[1], &plugin.gate, "Allocate", func() { deleted = widgetPod(k, "deleted") }, func() { k.forceRemove(deleted) })
		successor := widgetPod(k, "successor")
		plugin.awaitStarts("successor", "a")
		plugin.awaitStarts("deleted")

		plugin.awaitStarts("bystander", "b")
		k.requireUnchanged(bystander)
		k.remove(successor)
		k.remove(bystander.pod)
		awaitRecords(k, "devices", 0)
	})
}

func TestDeviceHealthAndOfflineRestart(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	s := require(t).newSite("widgets-offline")
	s.hostArgs, s.nodeArgs = []string{"--offline-max=1h"}, []string{"--offline"}
	s.startFor(t)
	k := on(t, s)
	plugin := startWidgetPlugin(k, "a", "b")
	pod := widgetPod(k, "app")
	plugin.awaitStarts("app", "b")
	for _, c := range []struct{ health, devices string }{{deviceapi.Unhealthy, "1/2"}, {deviceapi.Healthy, "2/2"}} {
		plugin.SetHealth(c.health, "b")
		awaitDevices(k, widgetResource, c.devices)
		k.await(pod, usual, "has a device that is "+c.health, func(p *v1.Pod) error {
			want := []v1.ResourceStatus{{Name: widgetResource, Resources: []v1.ResourceHealth{{ResourceID: "b", Health: v1.ResourceHealthStatus(c.health)}}}}
			if len(p.Status.ContainerStatuses) == 0 || !equality.Semantic.DeepEqual(p.Status.ContainerStatuses[0].AllocatedResourcesStatus, want) {
				return fmt.Errorf("its containers are %+v", p.Status.ContainerStatuses)
			}
			return nil
		})
	}
	awaitListed(k, 1, 1)
	awaitCheckpoint(k, pod)
	plugin.TakeCalls()

	k.killNode(t)
	k.stopHost()
	must(t, k.reviveHost(t.Context()))
	awaitLog(t, s.hostProc, logTakeover)
	k.put("app-exit")
	awaitRunning(k, pod, 0) // PreStartContainer waits for the plugin
	plugin.awaitStarts("app", "b", "b")
	if calls := plugin.TakeCalls(); !slices.Equal(calls, []string{"PreStartContainer b"}) {
		t.Errorf("the offline engine made the calls %q", calls)
	}
	awaitListed(k, 1, 1)

	k.restartNode(t)
	awaitRestarts(k, pod, "main", 1, 1)
	k.remove(pod)
	awaitRecords(k, "devices", 0)
	awaitListed(k, 0, 0)
}
