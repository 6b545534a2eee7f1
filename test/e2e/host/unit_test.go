// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"fmt"
	"os"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// TestHostRunsWithSystemdUnitCapabilities runs a pod that uses every privileged operation of the host: mounts, volumes of other users,
// cgroups, logs, and their cleanup.
func TestHostRunsWithSystemdUnitCapabilities(t *testing.T) {
	t.Parallel()
	node := framework.SharedEnvironment(t).NewNode(t)
	node.HostWrapper = framework.UnitCapabilities(t)
	node.Start(t)
	f := framework.NewFixture(t, node)
	f.CreateConfigMapAndSecret("settings", "v1")
	pod := f.AwaitPodReady(f.CreatePod(f.NewPod("guest", `test "$(cat /config/a)" = "$(cat /secret/a)" && test "$(cat /part)" = v1 && test -s /both/token &&
		umask 077 && echo x > /scratch/x && echo y > /memory/y && mkdir /scratch/closed && echo fine && while :; do sleep 1; done`,
		framework.WithVolumes(map[string]v1.VolumeSource{
			"config": {ConfigMap: &v1.ConfigMapVolumeSource{Name: "settings"}},
			"secret": {Secret: &v1.SecretVolumeSource{SecretName: "settings"}}, "both": framework.TokenVolume("settings"),
			"scratch": {EmptyDir: &v1.EmptyDirVolumeSource{}},
			"memory":  {EmptyDir: &v1.EmptyDirVolumeSource{Medium: v1.StorageMediumMemory, SizeLimit: ptr.To(resource.MustParse("1Mi"))}},
		}),
		func(p *v1.Pod) {
			p.Spec.SecurityContext = &v1.PodSecurityContext{FSGroup: ptr.To[int64](4321), RunAsUser: ptr.To[int64](1234), RunAsNonRoot: ptr.To(true)}
			c := &p.Spec.Containers[0]
			c.VolumeMounts = append(c.VolumeMounts, v1.VolumeMount{Name: "secret", MountPath: "/part", SubPath: "a"})
			c.Resources.Limits = v1.ResourceList{v1.ResourceMemory: resource.MustParse("64Mi"), v1.ResourceCPU: resource.MustParse("1")}
			c.ReadinessProbe = &v1.Probe{PeriodSeconds: 1, Exec: &v1.ExecAction{Command: []string{"test", "-f", "/memory/y"}}}
			c.Lifecycle = &v1.Lifecycle{PreStop: &v1.LifecycleHandler{Exec: &v1.ExecAction{Command: []string{"true"}}}}
		})))
	f.AwaitPodLogs("fine\n", pod.Name)
	if out := f.Kubectl("exec", pod.Name, "--", "id", "-u"); strings.TrimSpace(out) != "1234" {
		t.Errorf("the user is %q", out)
	}
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", node.HostProcess.PID()))
	framework.Must(t, err)
	if !strings.Contains(string(status), "NoNewPrivs:\t1") || strings.Contains(string(status), "CapBnd:\t000001ff") {
		t.Errorf("tombolo host is not confined, so the test shows nothing:\n%s", status)
	}
	f.DeletePod(pod)
	f.AwaitPodGone(pod, framework.Timeout)
	f.AwaitPodCollected(pod)
}
