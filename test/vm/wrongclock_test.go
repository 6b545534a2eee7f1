// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package vm

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	stats "k8s.io/kubelet/pkg/apis/stats/v1alpha1"

	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/poll"
)

const (
	// deadBattery is the time of a machine whose clock has lost its power. The pool's CA has expired by then.
	deadBattery = "2038-06-01"
	// timeSlack allows for the API's whole seconds, and for the error of the measured offset.
	timeSlack = 3 * time.Second
)

// TestWrongClock adds a machine to a pool, and gives it one wrong clock after another. The machine has its images, because a registry's
// certificate must be valid by its clock.
func TestWrongClock(t *testing.T) {
	s := startSiteCluster(t)
	s.runOnWorkstation("go install -ldflags='-s -w' ./cmd/kubectl-tombolo")
	s.importBinary(laterVersion)
	s.deployEdgePool(laterVersion, "--wait")
	s.boot(Options{NoCNI: true, Reboots: true, CPUs: 1})
	s.provision(s.upstream)
	s.runOnMachine("date --set=" + deadBattery)
	added := s.runOnWorkstation(addHost)
	s.runOnMachine(`printf 'TOMBOLO_CONTAINER_LOG_MAX_SIZE=100\nTOMBOLO_CONTAINER_LOG_MAX_FILES=4\n' >> /etc/tombolo/environment`)
	s.runOnMachine("systemctl restart tombolo-host")

	for _, tt := range []struct {
		name string
		test func(*site)
	}{
		{"add warns of the clock", func(s *site) { s.requireClockWarning(added, "years ahead of") }},
		{"a Job backs off on a host that is ahead", func(s *site) { s.requireJobBackoff("ahead", 2*time.Hour) }},
		{"a Job backs off on a host that is behind", func(s *site) { s.requireJobBackoff("behind", -2*time.Hour) }},
		{"pods outlast a correction backward", func(s *site) { s.correctClock("backward", 3*time.Hour) }},
		{"pods outlast a correction forward", func(s *site) { s.correctClock("forward", -3*time.Hour) }},
		{"the status warns of 1970", (*site).setClockTo1970},
		{"the host connects after a boot in 2038", (*site).bootIn2038},
	} {
		t.Run(tt.name, func(t *testing.T) {
			tt.test(&site{edge: s.forSubtest(t), workstation: s.workstation, worker: s.worker, upstream: s.upstream})
		})
	}
}

func (s *site) setClockOffset(offset time.Duration) {
	s.Helper()
	s.runOnMachine(fmt.Sprintf("date --set=@%d", time.Now().Add(offset).Unix()))
}

func (s *site) requireClockWarning(output, text string) {
	s.Helper()
	for line := range strings.Lines(output) {
		if strings.Contains(line, "Warning: ") && strings.Contains(line, text) {
			return
		}
	}
	s.Errorf("the command printed no warning that contains %q", text)
}

func (s *site) setClockTo1970() {
	s.runOnMachine("date --set=1970-01-02")
	poll.Eventually(s.T, time.Minute, "the list warns of the clock", func() error {
		out, err := s.tryOnWorkstation("kubectl tombolo status")
		if err == nil && !strings.Contains(out, "years behind") {
			err = fmt.Errorf("the list is %q", out)
		}
		return err
	})
}

// bootIn2038 has systemd advance the clock before it starts any unit.
func (s *site) bootIn2038() {
	s.setClockOffset(0)
	s.runOnMachine("touch --date=" + deadBattery + " /usr/lib/clock-epoch")
	must(s.T, s.machine.Reset(s.Context()))
	if year := s.runOnMachine("date +%Y"); year != "2038" {
		s.Fatalf("the machine booted in the year %s, want 2038", year)
	}
	s.requireClusterTimes(s.run("late", "exec sleep 1d", bindToEdgeNode))
	s.requireClockWarning(s.runOnWorkstation("kubectl tombolo status"), "years ahead of")
}

func bindToEdgeNode(p *v1.Pod) { p.Spec.NodeName = edgeNode }

// requireJobBackoff checks the Job controller's delays of 10 and 20 s, which it counts from finishedAt.
func (s *site) requireJobBackoff(name string, offset time.Duration) {
	s.setClockOffset(offset)
	_, err := s.cluster.Client().BatchV1().Jobs(v1.NamespaceDefault).Create(s.Context(), &batchv1.Job{
		Name: name,
		Spec: batchv1.JobSpec{BackoffLimit: new(int32(2)), Template: v1.PodTemplateSpec{Spec: v1.PodSpec{
			NodeName: edgeNode, RestartPolicy: v1.RestartPolicyNever, AutomountServiceAccountToken: new(false), DNSPolicy: v1.DNSDefault,
			Containers: []v1.Container{{Name: "main", Image: images.Busybox, Command: []string{"false"}}},
		}}},
	}, metav1.CreateOptions{})
	must(s.T, err)
	var previous *v1.Pod
	for attempt, delay := range []time.Duration{0, 10 * time.Second, 20 * time.Second} {
		pod := s.awaitFailedAttempt(name, attempt)
		s.requireClusterTimes(pod)
		if s.Failed() {
			return // the next retry may be hours away
		}
		if previous != nil {
			waited := pod.CreationTimestamp.Sub(previous.Status.ContainerStatuses[0].State.Terminated.FinishedAt.Time)
			s.Logf("retry %d came %s after the exit", attempt, waited)
			if waited < delay {
				s.Errorf("retry %d came %s after the exit, want at least %s", attempt, waited, delay)
			}
		}
		previous = pod
	}
}

func (s *site) awaitFailedAttempt(job string, attempt int) (pod *v1.Pod) {
	s.Helper()
	s.awaitWithNode(fmt.Sprintf("attempt %d of Job %s has failed", attempt, job), func() error {
		options := metav1.ListOptions{LabelSelector: batchv1.JobNameLabel + "=" + job}
		list, err := s.cluster.Client().CoreV1().Pods(v1.NamespaceDefault).List(s.Context(), options)
		if err != nil {
			return err
		}
		slices.SortFunc(list.Items, func(a, b v1.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
		if len(list.Items) <= attempt || list.Items[attempt].Status.Phase != v1.PodFailed {
			return fmt.Errorf("the Job has %d pods", len(list.Items))
		}
		pod = &list.Items[attempt]
		return nil
	})
	return pod
}

// containerTimes returns the times of a pod's first container, by their instance and meaning.
func containerTimes(pod *v1.Pod) map[string]time.Time {
	times, c := map[string]time.Time{}, pod.Status.ContainerStatuses[0]
	if c.State.Running != nil {
		times["start of "+c.ContainerID] = c.State.Running.StartedAt.Time
	}
	for _, exit := range []*v1.ContainerStateTerminated{c.State.Terminated, c.LastTerminationState.Terminated} {
		if exit != nil {
			times["start of "+exit.ContainerID] = exit.StartedAt.Time
			times["exit of "+exit.ContainerID] = exit.FinishedAt.Time
		}
	}
	return times
}

func (s *site) requireClusterTimes(pod *v1.Pod) {
	s.Helper()
	times := containerTimes(pod)
	if len(times) == 0 {
		s.Fatalf("pod %s reports no time", pod.Name)
	}
	s.requireDuringLife(pod, times)
}

func (s *site) requireDuringLife(pod *v1.Pod, times map[string]time.Time) {
	s.Helper()
	for what, at := range times {
		if at.Before(pod.CreationTimestamp.Add(-timeSlack)) || at.After(time.Now().Add(timeSlack)) {
			s.Errorf("pod %s reports the %s at %s, want a time between its creation at %s and now", pod.Name, what, at, pod.CreationTimestamp)
		}
	}
}

// correctClock starts pods on a host whose clock is off by offset, corrects the clock, and restarts the node pod.
func (s *site) correctClock(name string, offset time.Duration) {
	s.setClockOffset(offset)
	logger := s.run(name+"-logger", "i=0; while :; do i=$((i+1)); echo $i; sleep 1; done", bindToEdgeNode)
	crasher := s.run(name+"-crasher", "until [ -e /crash ]; do sleep 1; done; sleep 2; exit 1", bindToEdgeNode)
	crasher = s.crash(crasher)
	s.awaitRotations(logger, 2)
	reported := containerTimes(logger)
	maps.Copy(reported, containerTimes(crasher))

	s.setClockOffset(0)
	s.awaitRotations(logger, 3)
	s.runOnWorkstation("kubectl --namespace tombolo delete pod --selector statefulset.kubernetes.io/pod-name")
	crasher = s.crash(crasher)
	s.requireStats(logger)

	logger = s.await(logger, "is Ready", ready)
	if restarts := logger.Status.ContainerStatuses[0].RestartCount; restarts != 0 {
		s.Errorf("pod %s has %d restarts, want 0", logger.Name, restarts)
	}
	kept := 0
	for _, pod := range []*v1.Pod{logger, crasher} {
		s.requireClusterTimes(pod)
		for what, at := range containerTimes(pod) {
			if before, known := reported[what]; known && before.Equal(at) {
				kept++
			}
		}
	}
	if kept != 2 {
		s.Errorf("the pods kept %d of the times %v, want the starts of the two containers that ran during the correction", kept, reported)
	}
	s.requireNewestLogs(logger)
}

// crash has the pod's container exit, and waits for its successor.
func (s *site) crash(pod *v1.Pod) *v1.Pod {
	s.Helper()
	s.awaitWithNode("pod "+pod.Name+" gets the file /crash", func() error { // the request fails while the node pod restarts
		_, err := s.cluster.Kubectl(s.Context(), "exec", pod.Name, "--", "touch", "/crash")
		return err
	})
	return s.await(pod, "has restarted", func(p *v1.Pod) error {
		if c := p.Status.ContainerStatuses[0]; c.RestartCount == pod.Status.ContainerStatuses[0].RestartCount {
			return fmt.Errorf("the container has the status %+v", c)
		}
		return ready(p)
	})
}

// requireStats checks the pod's times in the summary API, from which metrics-server's are derived too.
func (s *site) requireStats(pod *v1.Pod) {
	s.Helper()
	s.awaitWithNode("the stats have pod "+pod.Name, func() error {
		body, err := s.cluster.Kubectl(s.Context(), "get", "--raw", "/api/v1/nodes/"+edgeNode+"/proxy/stats/summary")
		if err != nil {
			return err
		}
		var summary stats.Summary
		must(s.T, json.Unmarshal([]byte(body), &summary))
		i := slices.IndexFunc(summary.Pods, func(p stats.PodStats) bool { return p.PodRef.Name == pod.Name })
		if i < 0 {
			return fmt.Errorf("the summary has %d other pods", len(summary.Pods))
		}
		c := summary.Pods[i].Containers[0]
		s.requireDuringLife(pod, map[string]time.Time{
			"pod's start in the stats": summary.Pods[i].StartTime.Time, "start in the stats": c.StartTime.Time, "CPU sample": c.CPU.Time.Time,
		})
		return nil
	})
}

func logFile(pod *v1.Pod) string {
	return fmt.Sprintf("/var/log/pods/%s_%s_%s/main/0.log", pod.Namespace, pod.Name, pod.UID)
}

func (s *site) awaitRotations(pod *v1.Pod, count int) {
	s.Helper()
	firstRecords := map[string]bool{}
	s.awaitWithNode("the log of pod "+pod.Name+" is rotated", func() error {
		if record := s.runOnMachine("head -n 1 " + logFile(pod) + " 2> /dev/null || true"); record != "" {
			firstRecords[record] = true
		}
		if len(firstRecords) <= count {
			return fmt.Errorf("the pod has had %d log files", len(firstRecords))
		}
		return nil
	})
}

// requireNewestLogs checks that the log files have no gap. It repeats a read, which a rotation can disturb.
func (s *site) requireNewestLogs(pod *v1.Pod) {
	s.Helper()
	const lines = `for file in %s*; do zcat --force $file || echo unreadable; done | cut -d' ' -f4 | sort -n`
	poll.Eventually(s.T, 30*time.Second, "the log files have consecutive lines", func() error {
		numbers := strings.Fields(s.runOnMachine(fmt.Sprintf(lines, logFile(pod))))
		if len(numbers) == 0 {
			return fmt.Errorf("%s has no lines", logFile(pod))
		}
		first, _ := strconv.Atoi(numbers[0])
		if numbers[len(numbers)-1] != strconv.Itoa(first+len(numbers)-1) {
			return fmt.Errorf("the files have the lines %v", numbers)
		}
		return nil
	})
}
