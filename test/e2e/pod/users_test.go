// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pod

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// idMap returns the UID mapping of a pod's container in the kernel's format: container ID, host ID, length.
func idMap(f *framework.Fixture, pod *v1.Pod) string {
	f.Helper()
	return strings.Join(strings.Fields(f.Kubectl("exec", pod.Name, "--", "cat", "/proc/self/uid_map")), " ")
}

func TestImageVolumeBelongsToRootInAUserNamespace(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	f.RequireKubernetes("1.35", "ImageVolume")
	image := v1.VolumeSource{Image: &v1.ImageVolumeSource{Reference: images.Agnhost, PullPolicy: v1.PullIfNotPresent}}
	pod := f.AwaitPodReady(f.CreatePod(f.NewPod("mapped", "exec sleep 1d", framework.WithVolumes(map[string]v1.VolumeSource{"image": image}),
		func(p *v1.Pod) {
			p.Spec.HostUsers = ptr.To(false)
			p.Spec.SecurityContext = &v1.PodSecurityContext{FSGroup: ptr.To[int64](2000)}
		})))
	if owner := strings.TrimSpace(f.Kubectl("exec", pod.Name, "--", "stat", "-c", "%u:%g", "/image/agnhost")); owner != "0:0" {
		t.Errorf("the image's file belongs to %s, want 0:0", owner)
	}
}

// TestPodsWithUserNamespaces checks that root in a pod maps to another user on the host, that volumes have the right owners, and that no
// two pods share IDs, even after all Tombolo processes restart. It uses a dedicated host, which it restarts.
func TestPodsWithUserNamespaces(t *testing.T) {
	t.Parallel()
	node := framework.SharedEnvironment(t).NewNode(t)
	node.NodeArgs = []string{"--pod-max-pids=200"}
	node.Start(t)
	f := framework.NewFixture(t, node)
	_, err := f.Client().CoreV1().Secrets(f.Namespace).Create(f.Context(), &v1.Secret{
		Name: "tide", StringData: map[string]string{"table": "low at nine"},
	}, metav1.CreateOptions{})
	framework.Must(t, err)
	shared := filepath.Join(f.MarkDir, "shared")
	framework.Must(t, os.Mkdir(shared, 0o700))
	framework.CreatePVAndPVC(f, "shared", v1.PersistentVolumeSource{Local: &v1.LocalVolumeSource{Path: shared}}, v1.PersistentVolumeFilesystem)
	own := func(p *v1.Pod) {
		p.Spec.HostUsers = ptr.To(false)
		p.Spec.SecurityContext = &v1.PodSecurityContext{FSGroup: ptr.To[int64](2000)}
		p.Spec.Volumes = append(p.Spec.Volumes,
			v1.Volume{Name: "disk", EmptyDir: &v1.EmptyDirVolumeSource{}},
			v1.Volume{Name: "memory", EmptyDir: &v1.EmptyDirVolumeSource{Medium: v1.StorageMediumMemory}},
			v1.Volume{Name: "tide", Secret: &v1.SecretVolumeSource{SecretName: "tide", DefaultMode: ptr.To[int32](0o400)}},
			v1.Volume{Name: "shared", VolumeSource: framework.ClaimVolume("shared", false)},
		)
		for _, name := range []string{"disk", "memory", "tide", "shared"} {
			p.Spec.Containers[0].VolumeMounts = append(p.Spec.Containers[0].VolumeMounts, v1.VolumeMount{Name: name, MountPath: "/" + name})
		}
	}
	const script = `set -e
touch /disk/x /memory/x /shared/$HOSTNAME /marks/$HOSTNAME
echo written > /dev/termination-log
{ cat /tide/table; echo; stat -c %u:%g /disk/x /memory/x /shared/$HOSTNAME /marks/$HOSTNAME /tide/table; } > /marks/seen-$HOSTNAME
mv /marks/seen-$HOSTNAME /marks/done-$HOSTNAME
trap "exit 0" TERM
sleep 1d & while :; do wait; done`
	a, b := f.CreatePod(f.NewPod("a", script, own)), f.CreatePod(f.NewPod("b", script, own))
	maps := map[string]string{}
	for _, pod := range []*v1.Pod{a, b} {
		f.AwaitPodReady(pod)
		f.AwaitMark("done-" + pod.Name)
		seen, err := os.ReadFile(f.MarkPath("done-" + pod.Name))
		framework.Must(t, err)
		if want := "low at nine\n0:2000\n0:2000\n0:2000\n0:0\n0:2000\n"; string(seen) != want {
			t.Errorf("pod %s sees %q, want %q", pod.Name, seen, want)
		}
		var inside, outside, length int
		maps[pod.Name] = idMap(f, pod)
		if _, err := fmt.Sscan(maps[pod.Name], &inside, &outside, &length); err != nil || inside != 0 || outside < 65536 || outside%65536 != 0 || length != 65536 {
			t.Errorf("pod %s has the mapping %q", pod.Name, maps[pod.Name])
		}
		for _, file := range []string{f.MarkPath(pod.Name), filepath.Join(shared, pod.Name)} { // the mount is mapped, so that root inside is root outside
			info, err := os.Stat(file)
			framework.Must(t, err)
			if owner := info.Sys().(*syscall.Stat_t).Uid; owner != 0 {
				t.Errorf("%s of pod %s belongs to %d on the host", file, pod.Name, owner)
			}
		}
	}
	requireOneOf(f, []string{"pids.max=200"}, cgroupFile(f, a, "", "pids.max"))
	if maps["a"] == maps["b"] {
		t.Fatalf("both pods have %s", maps["a"])
	}

	framework.Must(t, node.HostProcess.Kill())
	node.KillNodeProcess(t)
	framework.Must(t, node.StartHostProcess())
	node.RestartNodeProcess(t)
	framework.Must(t, node.AwaitNodeReady(t.Context()))
	poll.Eventually(t, framework.Timeout, "the program of pod a receives the stop signal", func() error { // the Node's status may be stale
		_, err := f.TryKubectl(nil, "exec", "a", "--", "sh", "-c", "{ sleep 1; kill 1; } </dev/null >/dev/null 2>&1 &") // a lost response would cause a second kill
		return err
	})
	f.AwaitPod(a, framework.Timeout, "was restarted", func(p *v1.Pod) error {
		if len(p.Status.ContainerStatuses) == 0 || p.Status.ContainerStatuses[0].RestartCount == 0 {
			return poll.ErrNotYet
		}
		return framework.PodReady(p)
	})
	c := f.AwaitPodReady(f.CreatePod(f.NewPod("c", script, own, func(p *v1.Pod) {
		p.Spec.Containers[0].SecurityContext = &v1.SecurityContext{ProcMount: ptr.To(v1.UnmaskedProcMount)}
	})))
	for pod, masked := range map[string]bool{"a": true, "c": false} {
		if mounts := f.Kubectl("exec", pod, "--", "cat", "/proc/mounts"); strings.Contains(mounts, "proc /proc/sys proc ro") != masked {
			t.Errorf("/proc/sys of pod %s is read-only: %t, want %t:\n%s", pod, !masked, masked, mounts)
		}
	}
	if again := idMap(f, a); again != maps["a"] {
		t.Errorf("pod a has %s after a restart instead of %s", again, maps["a"])
	}
	if third := idMap(f, c); third == maps["a"] || third == maps["b"] {
		t.Errorf("pod c has %s, which another pod has", third)
	}
	f.DeletePod(a)
	f.AwaitPodGone(a, framework.Timeout)
	f.AwaitPodCollected(a)
	if left, _ := filepath.Glob(filepath.Join(node.RootDir(), "pods", string(a.UID), "*")); len(left) > 0 {
		t.Errorf("left of pod a: %v", left)
	}
}
