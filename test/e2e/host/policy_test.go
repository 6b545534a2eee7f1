// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// TestHostPolicyDeniesDisallowedPods uses a dedicated host.
func TestHostPolicyDeniesDisallowedPods(t *testing.T) {
	t.Parallel()
	node := framework.SharedEnvironment(t).NewNode(t)
	rules := filepath.Join(t.TempDir(), "policy.yaml")
	framework.Must(t, os.WriteFile(rules, fmt.Appendf(nil, `
apiVersion: tombolo.dev/v1alpha1
kind: HostPolicy
allow: {hostPaths: [{path: %q}], capabilities: [NET_ADMIN]}
`, node.FutureMarksRoot()), 0o600))
	node.HostArgs = []string{"--policy", rules}
	node.Start(t)
	f := framework.NewFixture(t, node)

	allowed := f.CreatePod(f.NewPod("allowed", `touch /marks/allowed; exec sleep 1d`, func(p *v1.Pod) {
		p.Spec.Containers[0].SecurityContext = &v1.SecurityContext{Capabilities: &v1.Capabilities{Add: []v1.Capability{"NET_ADMIN"}}}
	}))
	container := func(change func(*v1.SecurityContext)) func(*v1.Pod) {
		return func(p *v1.Pod) {
			p.Spec.Containers[0].SecurityContext = &v1.SecurityContext{}
			change(p.Spec.Containers[0].SecurityContext)
		}
	}
	secret := t.TempDir()
	for name, tt := range map[string]struct {
		change         func(*v1.Pod)
		reason, refuse string
	}{
		"privileged": {container(func(c *v1.SecurityContext) { c.Privileged = ptr.To(true) }), "FailedCreatePodSandBox", "privileged pods"},
		"capability": {container(func(c *v1.SecurityContext) {
			c.Capabilities = &v1.Capabilities{Add: []v1.Capability{"SYS_TIME"}}
		}), "Failed", "capability SYS_TIME"},
		"host-path": {func(p *v1.Pod) {
			p.Spec.Volumes = append(p.Spec.Volumes, v1.Volume{Name: "secret",
				HostPath: &v1.HostPathVolumeSource{Path: secret, Type: ptr.To(v1.HostPathDirectory)}})
			p.Spec.Containers[0].VolumeMounts = append(p.Spec.Containers[0].VolumeMounts, v1.VolumeMount{Name: "secret", MountPath: "/secret"})
		}, "FailedMount", "host path " + secret},
		"link": {func(p *v1.Pod) {
			framework.Must(t, os.Symlink(secret, filepath.Join(node.MarksRoot(), "link")))
			p.Spec.Volumes = append(p.Spec.Volumes, v1.Volume{Name: "secret",
				HostPath: &v1.HostPathVolumeSource{Path: filepath.Join(node.MarksRoot(), "link"), Type: ptr.To(v1.HostPathDirectory)}})
			p.Spec.Containers[0].VolumeMounts = append(p.Spec.Containers[0].VolumeMounts, v1.VolumeMount{Name: "secret", MountPath: "/secret"})
		}, "FailedMount", "host path"},
	} {
		pod := f.CreatePod(f.NewPod(name, `touch /marks/`+name+`; exec sleep 1d`, tt.change))
		f.AwaitEvent(pod, tt.reason, "host policy does not allow "+tt.refuse)
		if p, err := f.GetPod(pod); err != nil || p.Status.Phase != v1.PodPending {
			t.Errorf("%s: %v, %+v", name, err, p.Status)
		}
		if _, err := os.Stat(f.MarkPath(name)); err == nil {
			t.Errorf("%s runs", name)
		}
	}
	f.AwaitPodReady(allowed)
	if log, err := os.ReadFile(node.HostProcess.LogFile()); err != nil || !strings.Contains(string(log), "Denied a request that violates the host policy") {
		t.Errorf("the host does not tell its owner: %v", err)
	}
}

// TestHostPathSymlinkRaceCannotBypassHostPolicy has a pod that may write into a directory of the host and replaces a part of it by
// a link out of it and back, without pause, while others that mount that part are started again and again. On a host of its own.
func TestHostPathSymlinkRaceCannotBypassHostPolicy(t *testing.T) {
	t.Parallel()
	node := framework.SharedEnvironment(t).NewNode(t)
	rules := filepath.Join(t.TempDir(), "policy.yaml")
	framework.Must(t, os.WriteFile(rules, fmt.Appendf(nil, `
apiVersion: tombolo.dev/v1alpha1
kind: HostPolicy
allow: {hostPaths: [{path: %q}]}
`, node.FutureMarksRoot()), 0o600))
	node.HostArgs = []string{"--policy", rules}
	node.Start(t)
	f := framework.NewFixture(t, node)
	secret := t.TempDir() // where the policy allows nothing
	framework.Must(t, os.Chmod(secret, 0o777))
	framework.Must(t, os.WriteFile(filepath.Join(secret, "gold"), []byte("gold"), 0o666))
	part := f.MarkPath("part")
	framework.Must(t, os.MkdirAll(part, 0o777))
	f.AwaitPodReady(f.CreatePod(f.NewPod("swapper", `cd /marks; ln -s `+secret+` link
		while :; do i=$((i+1)); test $((i % 50)) -gt 0 || sleep 1; mv part away; mv link part; mv part link; mv away part; done`)))
	pods := make([]*v1.Pod, 4)
	for i := range pods {
		pods[i] = f.CreatePod(f.NewPod(fmt.Sprintf("hand-%d", i), framework.EscapeScript+"echo x >> /marks/grabs; exit 1", func(p *v1.Pod) {
			p.Spec.Volumes = append(p.Spec.Volumes, v1.Volume{Name: "loot", HostPath: &v1.HostPathVolumeSource{Path: part}})
			p.Spec.Containers[0].VolumeMounts = append(p.Spec.Containers[0].VolumeMounts, v1.VolumeMount{Name: "loot", MountPath: "/loot"})
		}))
	}
	poll.Eventually(t, framework.Timeout, "containers got the directory", func() error {
		if n := f.MarkLines("grabs"); n < 6 {
			return fmt.Errorf("%d times", n)
		}
		return nil
	})
	for _, pod := range pods {
		f.DeletePod(pod)
	}
	for _, pod := range pods {
		f.AwaitPodGone(pod, framework.Timeout)
		f.AwaitPodCollected(pod)
	}
	if entries, err := os.ReadDir(secret); err != nil || len(entries) != 1 {
		t.Errorf("a pod wrote behind the link: %v, %v", entries, err)
	}
	if _, err := os.Stat(f.MarkPath("breach")); err == nil {
		t.Error("a pod saw what is behind the link")
	}
	if mounts, err := f.Host.Exec(t.Context(), "cat", "/proc/self/mountinfo"); err != nil || strings.Contains(mounts, "/pods/"+string(pods[0].UID)) {
		t.Errorf("something is left mounted: %s, %v", mounts, err)
	}
}
