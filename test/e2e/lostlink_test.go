// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	// linkLossTimeout is the documented time within which a silent link cut is detected.
	linkLossTimeout = 15 * time.Second
	// reportDelay is the time allowed for a write to reach the API and be observed, on a machine that is busy with tests.
	reportDelay = 2 * time.Second
	// failFastMargin is how much longer kubectl may take to fail than it took to succeed: much less than any deadline of the link.
	failFastMargin = 2 * time.Second
	// logsRetryTimeout is how long kubectl logs -f retries. It is also the timeout of its first request.
	logsRetryTimeout = 3 * time.Second
)

// TestLinkLossIsDetectedAndReported checks that a silent cut is detected within 15 s on every kind of link. The condition, the event and
// the metrics report it with its start time and cause, and requests for the host fail immediately with the same message.
func TestLinkLossIsDetectedAndReported(t *testing.T) {
	t.Parallel()
	e := require(t)
	for name, kind := range map[string]func(*site){
		"tls":     func(*site) {},
		"ssh":     func(s *site) { s.sshUser = testbed.SSHUser },
		"reverse": func(s *site) { s.reverse = true },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := e.newSite("islet-" + name)
			kind(s)
			s.nodeArgs = []string{"--link-timeout=" + linkLossTimeout.String()}
			s.startFor(t)
			lostLink(on(t, s))
		})
	}
}

func lostLink(k *tester) {
	held := k.hold(k.create(k.pod("islander", `trap "exit 0" TERM; echo running; sleep 1d & while :; do wait; done`, everlasting)))
	asked := [][]string{
		{"exec", "islander", "--", "true"}, {"attach", "islander"}, {"port-forward", "islander", ":80"}, {"logs", "islander"},
		{"logs", "-f", "--pod-running-timeout=" + logsRetryTimeout.String(), "islander"},
	}
	began := time.Now()
	k.kubectl(asked[0]...)
	success := time.Since(began)
	awaitLink(k, 1, 0)
	command := startKubectl(k, "begun", "exec", "islander", "--", "sh", "-c", "echo begun; exec sleep 1d")
	log := startKubectl(k, "running", "logs", "-f", "islander")

	must(k.T, k.host.Disconnect(k.Context()))
	cut := time.Now()
	var condition v1.NodeCondition
	eventually(k.T, 2*linkLossTimeout, "the node is NotReady", func() (err error) {
		if condition, err = k.readyCondition(k.Context()); err == nil && condition.Status == v1.ConditionTrue {
			return errNotYet
		}
		return err
	})
	noticed := time.Since(cut)
	k.Logf("NotReady after %.1f s of silence: %s", noticed.Seconds(), condition.Message)
	if noticed > linkLossTimeout+reportDelay {
		k.Errorf("the node says so after %s", noticed)
	}
	if condition.Reason != "HostLinkDown" {
		k.Errorf("the reason is %s", condition.Reason)
	}
	words := requireSince(k, condition.Message, cut)
	if out, err := command(); err == nil || !strings.Contains(out, "closed before the command's exit status was received") {
		k.Errorf("a command that ran then: %v, %q", err, out)
	}
	if out, _ := log(); !strings.Contains(out, "\nerror: log stream interrupted: ") { // the API server treats a truncated response as complete
		k.Errorf("a log that was followed then: %q", out)
	}
	for _, args := range asked {
		began := time.Now()
		_, err := k.tryKubectl(nil, args...)
		took := time.Since(began)
		k.Logf("kubectl %s failed after %.2f s: %v", strings.Join(args, " "), took.Seconds(), err)
		if err == nil || !strings.Contains(err.Error(), words) {
			k.Errorf("kubectl %s: %v, want %q", args[0], err, words)
		}
		limit := success + failFastMargin
		if slices.Contains(args, "-f") {
			limit += logsRetryTimeout
		}
		if took > limit {
			k.Errorf("kubectl %s failed after %s, and succeeded after %s", args[0], took, success)
		}
	}
	awaitLink(k, 0, 1)
	awaitNodeEvents(k, "HostLinkDown", words)

	must(k.T, k.host.Reconnect(k.Context()))
	restored := time.Now()
	must(k.T, k.awaitReady(k.Context()))
	k.Logf("Ready again after %.1f s", time.Since(restored).Seconds())
	awaitNodeEvents(k, "HostLinkUp", "it was down since")
	awaitLink(k, 1, 1)
	k.kubectl(asked[0]...)
	k.requireUnchanged(held)
}

// startKubectl starts kubectl and waits until it has written a text. The function that it returns waits for its end, and returns all that it wrote.
func startKubectl(k *tester, text string, args ...string) (end func() (string, error)) {
	k.Helper()
	ctx, cancel := context.WithTimeout(k.Context(), time.Minute)
	out := &outputWatcher{lines: make(chan string, 100)}
	cmd := k.kubectlCommand(ctx, args...)
	cmd.Stdout, cmd.Stderr = out, out
	must(k.T, cmd.Start())
	out.await(k.T, text)
	return func() (string, error) {
		defer cancel()
		err := cmd.Wait()
		close(out.lines)
		for s := range out.lines {
			out.all.WriteString(s)
		}
		return out.all.String(), err
	}
}

// requireSince fails unless the message states when the link was lost, which is the time of the first request without a response. It
// returns the message up to that point.
func requireSince(k *tester, message string, cut time.Time) string {
	k.Helper()
	found := regexp.MustCompile(`^(link to host \S+ is down since (\S+)): .`).FindStringSubmatch(message)
	if found == nil {
		k.Fatalf("the message says neither since when nor why: %s", message)
	}
	since, err := time.Parse(time.RFC3339, found[2])
	must(k.T, err)
	if early, late := cut.Add(-2*time.Second), cut.Add(8*time.Second); since.Before(early) || since.After(late) {
		k.Errorf("down since %s, and the cut was at %s", since, cut.UTC())
	}
	return found[1]
}

// awaitLink waits for the node's metrics of its connection, which is given up 15 s after the last sign of life.
func awaitLink(k *tester, up, losses int) {
	k.Helper()
	eventually(k.T, linkLossTimeout, "metrics of the link", func() error {
		lines := strings.Split(k.nodeMetrics(), "\n")
		for _, want := range []string{fmt.Sprintf("tombolo_node_link_up %d", up), fmt.Sprintf("tombolo_node_link_losses_total %d", losses)} {
			if !slices.Contains(lines, want) {
				return fmt.Errorf("no metric %s", want)
			}
		}
		return nil
	})
}

// awaitNodeEvents waits for the one event of the node with a reason, whose message has the text.
func awaitNodeEvents(k *tester, reason, text string) {
	k.Helper()
	eventually(k.T, usual, fmt.Sprintf("event %s %q of the node", reason, text), func() error {
		list, err := k.client().CoreV1().Events(metav1.NamespaceDefault).List(k.Context(), metav1.ListOptions{
			FieldSelector: "involvedObject.kind=Node,involvedObject.name=" + k.name + ",reason=" + reason,
		})
		if err != nil {
			return err
		}
		if len(list.Items) != 1 || list.Items[0].Count != 1 || !strings.Contains(list.Items[0].Message, text) {
			return fmt.Errorf("%d events: %+v", len(list.Items), list.Items)
		}
		return nil
	})
}
