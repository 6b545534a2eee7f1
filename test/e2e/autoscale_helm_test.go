// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/test/fleet"
	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	scaledPoolName = "swell"
	scaledPoolMax  = 3
	// scaledPoolValues has a spare slot, so that only max limits the pool. No ordinary node has the memory that the machines report.
	scaledPoolValues = `pools:
  - name: %s
    size: 4
    endpoint: %s
    service: {type: ClusterIP}
    capacity: {memory: 64Ti}
    autoscale:
      max: %d
      idleTime: 10s
      joinTimeout: 3m
      resources: {cpu: 1, memory: 64Ti}
      driver:
        image: %s
        env: [{name: CLOUD, value: %q}]
gateway: {enabled: true, namespace: %s}
`
)

// scaledPool is a release whose pool has an autoscaler, and a labeled namespace on the ordinary node.
type scaledPool struct {
	*tester
	release *release
	cloud   *hostCloud
	// args are those of helm install.
	args []string
	// stopBalancer takes the pool's endpoint down.
	stopBalancer func()
}

// TestAutoscaleWithHelm follows docs/burst.md. The release runs on a kubelet node under the restricted Pod Security Standard, and the
// driver runs in the stock busybox image. Throughout, the cloud checks that max holds and that no busy machine is deleted.
func TestAutoscaleWithHelm(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	p := installScaledPool(t)

	t.Log("A pod that fits no machine starts none.")
	huge := p.create(burstPod(p.tester, "huge", "65Ti"))
	p.awaitEvent(huge, "NotTriggerScaleUp", scaledPoolName)
	p.requireCreated(0)

	t.Log("Pending pods scale the pool from zero, and serve a Service.")
	createService(p.tester, "web", "web")
	template := burstPod(p.tester, "web", "40Ti")
	begin := time.Now()
	_, err := p.client().AppsV1().Deployments(p.namespace).Create(t.Context(), &appsv1.Deployment{
		ObjectMeta: metav1.ObjectMeta{Name: "web"},
		Spec: appsv1.DeploymentSpec{
			Replicas: ptr.To[int32](scaledPoolMax), Selector: &metav1.LabelSelector{MatchLabels: template.Labels},
			Template: v1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: template.Labels}, Spec: template.Spec},
		},
	}, metav1.CreateOptions{})
	must(t, err)
	pods := p.awaitSize(scaledPoolMax)
	p.logTimes(begin, time.Now())
	p.requireCreated(scaledPoolMax)
	p.awaitEvent(&pods[0], "TriggeredScaleUp", scaledPoolName)
	p.requireServed(pods)
	// A machine that vanishes before the autoscaler has seen it Ready counts as one that never joined.
	eventually(t, usual, "an event for each Ready machine", func() error {
		if strings.Count(p.machineEvents(), "MachineReady") < scaledPoolMax {
			return errNotYet
		}
		return nil
	})

	t.Log("The autoscaler is killed during list, while a pod waits for more than max.")
	p.kubectl("scale", "deployment", "web", fmt.Sprint("--replicas=", scaledPoolMax+1))
	p.killAutoscaler(p.cloud.hangIn("list"))

	t.Log("A vanished machine is replaced, and the autoscaler is killed during create.")
	creating := p.cloud.hangIn("create")
	p.cloud.powerOff(p.cloud.names()[0])
	p.awaitMachineEvent("MachineVanished")
	p.killAutoscaler(creating)
	p.requireServed(p.awaitSize(scaledPoolMax))
	p.requireCreated(scaledPoolMax + 1)

	t.Log("Idle machines are deleted, and the autoscaler is killed during delete.")
	deleting := p.cloud.hangIn("delete")
	p.kubectl("scale", "deployment", "web", "--replicas=1")
	p.killAutoscaler(deleting)
	p.requireServed(p.awaitSize(1))
	p.kubectl("delete", "deployment", "web")
	p.awaitSize(0)
	p.requireCreated(scaledPoolMax + 1)

	t.Log("A machine that never joins is deleted.")
	p.cloud.breakNewMachines()
	waiting := p.create(burstPod(p.tester, "waiting", "40Ti"))
	eventually(t, usual, "a machine for the pod", func() error {
		if len(p.cloud.names()) == 0 {
			return errNotYet
		}
		return nil
	})
	p.remove(waiting)
	p.awaitSize(0)
	p.requireCreated(scaledPoolMax + 2)
	events := p.machineEvents()
	for _, reason := range []string{"MachineVanished", "ScaleDown", "MachineNeverJoined"} {
		if !strings.Contains(events, reason) {
			t.Errorf("the autoscaler reported no %s:\n%s", reason, events)
		}
	}

	p.cloud.repairNewMachines()
	p.uninstall()
}

// uninstall follows docs/uninstall.md, with one busy machine and one that only the minimum keeps.
func (p *scaledPool) uninstall() {
	r := p.release
	named := []string{r.Name, "--namespace", r.Namespace}
	awaitNodes := func(n int) {
		eventually(p.T, 2*usual, fmt.Sprintf("%d machines and Nodes", n), func() error {
			nodes := strings.Fields(p.kubectl("get", "nodes", "-l", "tombolo.dev/pool="+scaledPoolName, "-o", "name"))
			if machines := p.cloud.names(); len(machines) != n || len(nodes) != n {
				return fmt.Errorf("there are the machines %q and the Nodes %q", machines, nodes)
			}
			return nil
		})
	}
	warm := slices.Concat(p.args, []string{"--set", "pools[0].autoscale.min=2,pools[0].autoscale.idleTime=1h"})
	r.helm("upgrade", warm...)
	awaitNodes(2)
	tenant := p.awaitPodReady(p.create(burstPod(p.tester, "tenant", "40Ti")))
	before := p.cloud.names()

	p.Log("An upgrade cannot remove the autoscaler of a pool that has machines.")
	r.requireFailure("upgrade", slices.Concat(p.args, []string{"--set", "pools[0].name=other"}),
		"would remove the autoscaler of the machines "+strings.Join(before, ", "))

	p.Log("An uninstall deletes the idle machine, and fails on the busy one. The pool then returns to its minimum.")
	r.requireFailure("uninstall", named, "runs the pod "+p.namespace+"/tenant", "--no-hooks", "helm rollback")
	eventually(p.T, usual, "the deletion of the idle machine", func() error {
		if !slices.ContainsFunc(before, func(name string) bool { return !slices.Contains(p.cloud.names(), name) }) {
			return errNotYet
		}
		return nil
	})
	awaitNodes(2)
	r.helm("rollback", append(named, "2")...)
	r.helm("upgrade", warm...)

	p.Log("Without the pod, an uninstall deletes all machines.")
	p.remove(tenant)
	r.helm("uninstall", named...)
	if machines := p.cloud.names(); len(machines) > 0 {
		p.Errorf("the uninstall has left the machines %q", machines)
	}
	awaitNodes(0)
	eventually(p.T, usual, "a cluster without the release's objects", r.nothingLeft)

	p.Log("An autoscaler that has never started does not block an uninstall.")
	r.helm("install", slices.Concat(p.args, []string{"--set", "pools[0].autoscale.driver.image=Not-An-Image"})...)
	r.helm("uninstall", named...)
	eventually(p.T, usual, "a cluster without the release's objects", r.nothingLeft)
}

// installScaledPool passes flags to helm install.
func installScaledPool(t *testing.T, flags ...string) *scaledPool {
	t.Helper()
	k := startNetwork(t, testbed.Options{})
	must(t, k.env.importImage(t, k.site))
	endpoint := k.env.newSite(scaledPoolName)
	var err error
	endpoint.listen, err = k.env.cluster.FreePort()
	must(t, err)
	cloud := startHostCloud(t, endpoint, scaledPoolMax)
	r := releaseOf(t, k.site, scaledPoolName,
		fmt.Sprintf(scaledPoolValues, scaledPoolName, endpoint.listenAddress(), scaledPoolMax, images.Busybox, cloud.url, k.namespace))
	stopBalancer := r.balance(endpoint)
	script := filepath.Join(t.TempDir(), "driver.sh")
	must(t, os.WriteFile(script, []byte(fleet.CloudDriver), 0o600))
	args := slices.Concat(r.Args(), flags, []string{"--set-file", "pools[0].autoscale.driver.script=" + script})
	r.helm("install", slices.Concat(args, []string{"--wait", "--timeout", helmTimeout})...)
	k.kubectl("label", "namespace", k.namespace, burstLabel)
	awaitBurstPolicy(t, k.env, k.namespace)
	return &scaledPool{tester: k, release: r, cloud: cloud, args: args, stopBalancer: stopBalancer}
}

// burstPod returns a backend of the group name that has no toleration, affinity or node selector.
func burstPod(k *tester, name, memory string) *v1.Pod {
	pod := backendPod(k, name, behind(name))
	pod.Spec.NodeSelector, pod.Spec.Tolerations = nil, nil
	pod.Spec.Containers[0].Resources.Requests = v1.ResourceList{v1.ResourceMemory: resource.MustParse(memory)}
	return pod
}

// awaitSize waits until there are n machines, n Nodes and n Ready pods of the Deployment, and returns those pods.
func (p *scaledPool) awaitSize(n int) (serving []v1.Pod) {
	p.Helper()
	eventually(p.T, 2*usual, fmt.Sprintf("a pool of %d machines", n), func() error {
		nodes, err := p.client().CoreV1().Nodes().List(p.Context(), metav1.ListOptions{LabelSelector: "tombolo.dev/pool=" + scaledPoolName})
		if err != nil {
			return err
		}
		pods, err := p.client().CoreV1().Pods(p.namespace).List(p.Context(), metav1.ListOptions{LabelSelector: "web"})
		if err != nil {
			return err
		}
		serving = nil
		for _, pod := range pods.Items {
			if ready(&pod) == nil && pod.DeletionTimestamp == nil {
				serving = append(serving, pod)
			}
		}
		if machines := p.cloud.names(); len(machines) != n || len(nodes.Items) != n || len(serving) != n {
			return fmt.Errorf("there are the machines %q, %d Nodes and %d Ready pods", machines, len(nodes.Items), len(serving))
		}
		return nil
	})
	return serving
}

func (p *scaledPool) machineEvents() string {
	p.Helper()
	object := "configmap/" + p.release.Name + "-tombolo-" + scaledPoolName + "-autoscaler"
	events, err := p.env.cluster.Kubectl(p.Context(), "-n", p.release.Namespace, "events", "--for", object)
	must(p.T, err)
	return events
}

// awaitMachineEvent outlasts the three minutes for which the list must lack a vanished machine.
func (p *scaledPool) awaitMachineEvent(reason string) {
	p.Helper()
	eventually(p.T, 3*time.Minute+2*usual, "the event "+reason, func() error {
		if !strings.Contains(p.machineEvents(), reason) {
			return errNotYet
		}
		return nil
	})
}

func (p *scaledPool) requireCreated(want int) {
	p.Helper()
	if got := len(p.cloud.created()); got != want {
		p.Fatalf("the autoscaler has created %d machines, want %d", got, want)
	}
}

// requireServed waits until each of pods has answered a client on the ordinary node through the Service.
func (p *scaledPool) requireServed(pods []v1.Pod) {
	p.Helper()
	client, err := p.client().CoreV1().Pods(p.namespace).Get(p.Context(), "remote-0", metav1.GetOptions{})
	must(p.T, err)
	for _, pod := range pods {
		awaitProbe(p.tester, client, "name tcp web:80 1", pod.Name)
	}
}

// killAutoscaler sends SIGKILL once a driver call hangs. It also deletes the pod, which spares the test the kubelet's restart backoff.
func (p *scaledPool) killAutoscaler(hanging <-chan struct{}) {
	p.Helper()
	select {
	case <-hanging:
	case <-time.After(2 * usual):
		p.Fatal("the autoscaler did not call the driver")
	}
	api := p.client().CoreV1().Pods(p.release.Namespace)
	pods, err := api.List(p.Context(), metav1.ListOptions{LabelSelector: "app.kubernetes.io/name=tombolo-autoscaler"})
	must(p.T, err)
	if len(pods.Items) != 1 || pods.Items[0].Spec.NodeName != p.name {
		p.Fatalf("want one autoscaler on %s, got %+v", p.name, pods.Items)
	}
	pid, err := strconv.Atoi(containerPID(p.tester, &pods.Items[0]))
	must(p.T, err)
	must(p.T, syscall.Kill(pid, syscall.SIGKILL))
	must(p.T, api.Delete(p.Context(), pods.Items[0].Name, *metav1.NewDeleteOptions(0)))
}

// logTimes splits the time from Pending to Ready at the create call and the end of the boot of the machine that booted last.
func (p *scaledPool) logTimes(pending, allReady time.Time) {
	p.Helper()
	var last *cloudMachine
	for _, m := range p.cloud.created() {
		<-m.settled
		if last == nil || m.booted.After(last.booted) {
			last = m
		}
	}
	load, err := os.ReadFile("/proc/loadavg")
	must(p.T, err)
	p.Logf("from Pending to Ready: %.1f s, of which %.1f s until create, %.1f s boot and %.1f s from the join to Ready; load average %s",
		allReady.Sub(pending).Seconds(), last.created.Sub(pending).Seconds(), last.booted.Sub(last.created).Seconds(),
		allReady.Sub(last.booted).Seconds(), strings.Fields(string(load))[0])
}
