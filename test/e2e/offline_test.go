// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Messages in the host's log.
const (
	logTakeover = "took over the pods" // the part that every release logs
	logHandBack = "Handed the pods back to the node"
)

// offlineSecret is the value of the Secrets in the offline tests.
const offlineSecret = "ebb-5ec2e7-0ff11ne-c0ffee"

// offlineSecretBase64 is how the checkpoint encodes offlineSecret.
var offlineSecretBase64 = base64.StdEncoding.EncodeToString([]byte(offlineSecret))

// TestOfflineHostManagesPods cuts the link, lets containers fail and finish, and checks what the API shows after the hand-back.
func TestOfflineHostManagesPods(t *testing.T) {
	t.Parallel()
	s := require(t).newSite("outpost")
	s.hostArgs, s.nodeArgs = []string{"--offline-max=1h"}, []string{"--offline"}
	s.startFor(t)
	k := on(t, s)
	createOfflineSecret(k)
	app := k.create(k.pod("app", "echo running; exec sleep 1d", everlasting, func(p *v1.Pod) {
		sick := shell("sick", `trap "exit 9" TERM; echo x >> /marks/sick; sleep 1d & wait`)
		sick.LivenessProbe = &v1.Probe{PeriodSeconds: 2, TimeoutSeconds: 60, FailureThreshold: 1, ProbeHandler: v1.ProbeHandler{
			Exec: &v1.ExecAction{Command: []string{"sh", "-c", "! rm /marks/unhealthy"}},
		}}
		p.Spec.Containers = append(p.Spec.Containers, shell("crash", exitsOnRequest("crash", 7)), sick)
	}, grace(30), volumes(map[string]v1.VolumeSource{"credentials": tokenVolume("credentials")})))
	// Only this pod has the default tolerations, which are finite.
	late := k.create(k.pod("late", `trap "exit 0" TERM; sleep 1d & wait`, grace(30), preStop("echo x >> /marks/late-hook")))
	early := k.create(k.pod("early", "echo x >> /marks/early; exec sleep 1d", everlasting))
	job := runJob(k, k.pod("job", exitsOnRequest("job", 0), everlasting, restart(v1.RestartPolicyNever)))
	awaitCheckpoint(k, app, late, early, job)
	token := k.kubectl("exec", app.Name, "-c", "main", "--", "cat", "/credentials/token")
	awaitInMemory(k, token, offlineSecretBase64)
	before := k.running(t, app.UID)
	k.awaitLines("early", 1)
	k.remove(early)
	k.awaitGone(early, usual)

	must(t, s.host.Disconnect(t.Context()))
	k.remove(late)
	awaitLog(t, s.hostProc, logTakeover)
	for _, mark := range []string{"crash-exit", "unhealthy", "job-exit"} {
		k.put(mark)
	}
	k.awaitLines("crash", 2)
	k.awaitLines("sick", 2)
	awaitRunning(k, job, 0)
	offline := awaitRunning(k, app, 3)
	if offline["main"] != before["main"] {
		t.Errorf("the takeover replaced container %s with %s", before["main"], offline["main"])
	}
	if len(k.running(t, late.UID)) != 1 || k.lines("late-hook") != 0 {
		t.Error("the offline host stopped a pod whose deletion it cannot know about")
	}
	requireNotOnDisk(k, token)

	must(t, s.host.Reconnect(t.Context()))
	awaitHandBack(k, 1)
	awaitRestarts(k, app, "crash", 1, 7)
	awaitRestarts(k, app, "sick", 1, 9)
	k.awaitPodReady(app)
	k.awaitPhase(job, v1.PodSucceeded)
	k.kubectl("wait", "--for=condition=Complete", "--timeout="+usual.String(), "job/job")
	k.awaitGone(late, usual)
	k.awaitOutput("running\n", app.Name, "-c", "main")
	if got := k.kubectl("exec", app.Name, "-c", "crash", "--", "cat", "/credentials/a"); got != offlineSecret {
		t.Errorf("the restarted container reads %q from its Secret volume", got)
	}
	if !strings.Contains(k.nodeMetrics(), "\ntombolo_node_link_up 1\n") {
		t.Error("the node's metrics do not show the link as up")
	}
	eventually(t, usual, "the resource metrics include the pod", func() error {
		if metrics := k.kubectl("get", "--raw", "/api/v1/nodes/"+k.name+"/proxy/metrics/resource"); !strings.Contains(metrics, `pod="app"`) {
			return fmt.Errorf("got %s", metrics)
		}
		return nil
	})
	if now := k.running(t, app.UID); !maps.Equal(now, offline) {
		t.Errorf("the hand-back changed the running containers from %v to %v", offline, now)
	}
	requireRuns(k, map[string]int{"crash": 2, "sick": 2, "job": 1, "early": 1, "late-hook": 1})
	if events := k.eventsOf(late, "EvictedWhenOffline"); len(events) != 1 || events[0].Count != 1 {
		t.Errorf("want one EvictedWhenOffline event for a finite toleration, got %+v", events)
	}
	if events := k.eventsOf(app, "EvictedWhenOffline"); len(events) != 0 {
		t.Errorf("want no EvictedWhenOffline event for unlimited tolerations, got %+v", events)
	}
}

// exitsOnRequest returns a script that adds a line to the mark NAME, and exits once for each mark NAME-exit.
func exitsOnRequest(name string, code int) string {
	return fmt.Sprintf("echo x >> /marks/%[1]s; until [ -e /marks/%[1]s-exit ]; do sleep 0.5; done; rm /marks/%[1]s-exit; exit %[2]d", name, code)
}

// createOfflineSecret creates the Secret "credentials" with the key "a".
func createOfflineSecret(k *tester) {
	k.Helper()
	secret := &v1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "credentials"}, StringData: map[string]string{"a": offlineSecret}}
	_, err := k.client().CoreV1().Secrets(k.namespace).Create(k.Context(), secret, metav1.CreateOptions{})
	must(k.T, err)
}

// runJob creates a Job from the template, and returns the Job's pod.
func runJob(k *tester, template *v1.Pod) (pod *v1.Pod) {
	k.Helper()
	job := &batchv1.Job{ObjectMeta: template.ObjectMeta, Spec: batchv1.JobSpec{Template: v1.PodTemplateSpec{Spec: template.Spec}}}
	_, err := k.client().BatchV1().Jobs(k.namespace).Create(k.Context(), job, metav1.CreateOptions{})
	must(k.T, err)
	eventually(k.T, usual, "the Job has a pod", func() error {
		list, err := k.client().CoreV1().Pods(k.namespace).List(k.Context(), metav1.ListOptions{LabelSelector: batchv1.JobNameLabel + "=" + job.Name})
		if err != nil {
			return err
		}
		if len(list.Items) == 0 {
			return errNotYet
		}
		pod = &list.Items[0]
		return nil
	})
	return pod
}

// checkpointFile returns the path of a pod's checkpoint entry.
func checkpointFile(s *site, pod *v1.Pod) string {
	return filepath.Join(s.rootDir(), "pods", string(pod.UID), "plugins", "checkpoint")
}

// awaitCheckpoint waits until the pods are Ready and the checkpoint shows them as running.
func awaitCheckpoint(k *tester, pods ...*v1.Pod) {
	k.Helper()
	for _, pod := range pods {
		k.awaitPodReady(pod)
		eventually(k.T, usual, "pod "+pod.Name+" is in the checkpoint", func() error {
			entry, err := os.ReadFile(checkpointFile(k.site, pod))
			if err == nil && !bytes.Contains(entry, []byte(`"phase":"Running"`)) {
				err = fmt.Errorf("its entry is %s", entry)
			}
			return err
		})
	}
}

// awaitInMemory waits until the checkpoint's tmpfs, which only the host's mount namespace has, contains each text.
func awaitInMemory(k *tester, texts ...string) {
	k.Helper()
	for _, text := range texts {
		eventually(k.T, usual, "the credentials are on the checkpoint's tmpfs", func() error {
			_, err := k.host.Exec(k.Context(), "grep", "-rqF", "--", text, filepath.Join(k.rootDir(), "offline", "memory"))
			return err
		})
	}
}

// requireNotOnDisk fails if a file of the host or its log contains the token, or offlineSecret as text or in base64.
func requireNotOnDisk(k *tester, token string) {
	k.Helper()
	search := func(texts ...string) string {
		args := []string{"-rlsF", "--devices=skip", "-e", strings.Join(texts, "\n"), k.host.Dir(), k.hostProc.LogFile()}
		files, _ := k.env.cluster.Command(k.Context(), "grep", args...).Output() // grep also fails if a file disappears
		return string(files)
	}
	if files := search(`"name":"` + k.name + `"`); !strings.Contains(files, filepath.Join(k.rootDir(), "offline", "entries", "node")) {
		k.Errorf("the search does not find the node's entry, only %q", files)
	}
	signature := token[strings.LastIndexByte(token, '.')+1:]
	if files := search(signature, offlineSecret, offlineSecretBase64); files != "" {
		k.Errorf("these files contain credentials:\n%s", files)
	}
}

// awaitRunning waits until exactly n containers of the pod run, and returns their IDs by name.
func awaitRunning(k *tester, pod *v1.Pod, n int) (running map[string]string) {
	k.Helper()
	eventually(k.T, usual, fmt.Sprintf("%d containers of pod %s run", n, pod.Name), func() error {
		if running = k.running(k.T, pod.UID); len(running) != n {
			return fmt.Errorf("running: %v", running)
		}
		return nil
	})
	return running
}

// awaitHandBack waits for the nth hand-back, and then until the node is Ready.
func awaitHandBack(k *tester, n int) {
	k.Helper()
	awaitLogTimes(k.T, k.hostProc, logHandBack, n)
	must(k.T, k.awaitReady(k.Context()))
}

// awaitRestarts waits until the API shows a container as running, with that restart count and the exit code of its previous run.
func awaitRestarts(k *tester, pod *v1.Pod, container string, count, exitCode int32) {
	k.Helper()
	k.await(pod, usual, fmt.Sprintf("shows %d restarts of container %s", count, container), func(p *v1.Pod) error {
		for _, c := range p.Status.ContainerStatuses {
			last := c.LastTerminationState.Terminated
			if c.Name == container && c.State.Running != nil && c.RestartCount == count && last != nil && last.ExitCode == exitCode {
				return nil
			}
		}
		return fmt.Errorf("its containers are %+v", p.Status.ContainerStatuses)
	})
}

// requireRuns checks the number of lines of each mark.
func requireRuns(k *tester, want map[string]int) {
	k.Helper()
	for mark, n := range want {
		if got := k.lines(mark); got != n {
			k.Errorf("%s ran %d times, want %d", mark, got, n)
		}
	}
}
