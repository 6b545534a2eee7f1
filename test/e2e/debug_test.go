// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/images"
)

// addDebugContainer runs kubectl debug with a container "debugger" that sees the processes of main.
func addDebugContainer(k *tester, pod, stdin, script string) (string, error) {
	return k.tryKubectl(strings.NewReader(stdin), "debug", "-i", pod, "--image="+images.Busybox, "--target=main",
		"-c", "debugger", "--", "sh", "-c", script)
}

// awaitDebugContainer waits until the debug container has exited.
func awaitDebugContainer(k *tester, pod *v1.Pod, code int32) *v1.Pod {
	k.Helper()
	return k.await(pod, usual, "shows the end of its debug container", func(p *v1.Pod) error {
		for _, c := range p.Status.EphemeralContainerStatuses {
			if c.Name == "debugger" && c.State.Terminated != nil && c.State.Terminated.ExitCode == code {
				return nil
			}
		}
		return fmt.Errorf("debug containers %+v", p.Status.EphemeralContainerStatuses)
	})
}

func TestEphemeralContainerSeesTargetAndRunsOnce(t *testing.T) {
	t.Parallel()
	k := on(t, require(t).calm)
	pod := k.awaitPodReady(k.create(k.pod("patient", `exec sleep 12345`)))
	before := k.running(t, pod.UID)
	if out, err := addDebugContainer(k, pod.Name, "word from outside\n", `ps; read line; echo "read $line"; exit 3`); err != nil {
		t.Errorf("kubectl debug wrote %q, %v", out, err)
	}
	pod = awaitDebugContainer(k, pod, 3)
	if err := ready(pod); err != nil || pod.Status.Phase != v1.PodRunning {
		t.Errorf("the end of a debug container changed its pod: %v", err)
	}
	// kubectl shows output only while it is attached and exits at the end of its input; the log is complete.
	if got := k.kubectl("logs", pod.Name, "-c", "debugger"); !strings.Contains(got, "sleep 12345") || !strings.Contains(got, "read word from outside") {
		t.Errorf("its log is %q", got)
	}
	if _, err := addDebugContainer(k, pod.Name, "", "true"); err == nil || !strings.Contains(err.Error(), `existing ephemeral containers "debugger" may not be changed`) {
		t.Errorf("a second debug container of the same name: %v", err)
	}
	for _, c := range k.containers(t, pod.UID) {
		if c.GetMetadata().GetName() == "debugger" {
			_, err := k.host.Crictl(t.Context(), "rm", "-f", c.GetId())
			must(t, err)
		}
	}
	time.Sleep(3 * time.Second) // time for an unwanted change to show
	for _, c := range k.containers(t, pod.UID) {
		if c.GetMetadata().GetName() == "debugger" {
			t.Errorf("it was made again: %v", c)
		}
	}
	awaitDebugContainer(k, pod, 3)
	if after := k.running(t, pod.UID); len(after) != 1 || after["main"] != before["main"] {
		t.Errorf("running before %v, after %v", before, after)
	}
}

// TestPrivilegedEphemeralContainerInUnprivilegedPod covers a sandbox that was created unprivileged. The runtime allows a privileged
// container only if the sandbox configuration does.
func TestPrivilegedEphemeralContainerInUnprivilegedPod(t *testing.T) {
	t.Parallel()
	k := on(t, require(t).calm)
	pod := k.awaitPodReady(k.create(k.pod("plain", `exec sleep 1d`)))
	if out, err := k.tryKubectl(strings.NewReader(""), "debug", "-i", pod.Name, "--image="+images.Busybox, "--profile=sysadmin",
		"-c", "debugger", "--", "sh", "-c", "exit 4"); err != nil {
		t.Errorf("kubectl debug wrote %q, %v", out, err)
	}
	awaitDebugContainer(k, pod, 4)
}

// TestContainerRestartsAfterItsSecretWasDeleted adds an ephemeral container, which makes the node sync the volumes again.
func TestContainerRestartsAfterItsSecretWasDeleted(t *testing.T) {
	t.Parallel()
	k := on(t, require(t).calm)
	k.objects("brief", "word")
	pod := k.awaitPodReady(k.create(k.pod("keeper", `cat /brief/a > /marks/kept; rm -f /marks/end; until [ -e /marks/end ]; do sleep 0.1; done`,
		volumes(map[string]v1.VolumeSource{"brief": {Secret: &v1.SecretVolumeSource{SecretName: "brief"}}}),
		func(p *v1.Pod) { p.Spec.RestartPolicy = v1.RestartPolicyAlways })))
	k.kubectl("delete", "secret", "brief")
	if out, err := addDebugContainer(k, pod.Name, "", "exit 3"); err != nil {
		t.Errorf("kubectl debug wrote %q, %v", out, err)
	}
	awaitDebugContainer(k, pod, 3)
	k.put("end")
	k.await(pod, usual, "runs again", func(p *v1.Pod) error {
		if c := p.Status.ContainerStatuses[0]; c.RestartCount != 1 || c.State.Running == nil {
			return fmt.Errorf("container %+v", c)
		}
		return nil
	})
	k.saw("kept", "word", usual)
}

// TestEphemeralContainerWithTTY runs kubectl debug -it. The test has no terminal, so it reads the output from the log.
func TestEphemeralContainerWithTTY(t *testing.T) {
	t.Parallel()
	k := on(t, require(t).calm)
	pod := k.awaitPodReady(k.create(k.pod("patient", `exec sleep 12345`)))
	if out, err := k.tryKubectl(strings.NewReader("tty; exit 4\n"), "debug", "-it", pod.Name, "--image="+images.Busybox, "-c", "debugger", "--", "sh"); err != nil {
		t.Errorf("kubectl debug -it wrote %q, %v", out, err)
	}
	awaitDebugContainer(k, pod, 4)
	if got := k.kubectl("logs", pod.Name, "-c", "debugger"); !strings.Contains(got, "/dev/") {
		t.Errorf("its log is %q", got)
	}
}
