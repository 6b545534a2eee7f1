// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testnet

import (
	"fmt"
	"slices"
	"strings"
	"time"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// Ports of netprobe serve, and of the Services in front of it.
const (
	BackendPort = 8080
	ServicePort = 80
	ClosedPort  = 81 // a Service port on whose target port nothing listens
)

// Netprobe is the path of the binary in a pod.
const Netprobe = "/marks/netprobe"

// ExecIn runs a command in a pod and returns its trimmed output. It uses CRI, so it works while the link is down.
func ExecIn(f *framework.Fixture, pod *v1.Pod, command ...string) (string, error) {
	f.Helper()
	response, err := f.Runtime.ExecSync(f.Context(), &runtimeapi.ExecSyncRequest{
		ContainerId: f.RunningContainers(f.T, pod.UID)["main"], Cmd: command, Timeout: int64(2 * framework.Timeout / time.Second),
	})
	framework.Must(f.T, err)
	if response.GetExitCode() != 0 {
		err = fmt.Errorf("%s exited with status %d: %s", strings.Join(command, " "), response.GetExitCode(), response.GetStderr())
	}
	return strings.TrimSpace(string(response.GetStdout())), err
}

// RunProbe runs netprobe in a pod, once.
func RunProbe(f *framework.Fixture, pod *v1.Pod, args string) (string, error) {
	f.Helper()
	return ExecIn(f, pod, append([]string{Netprobe}, strings.Fields(args)...)...)
}

// AwaitExec waits until a command in a pod succeeds with the given output.
func AwaitExec(f *framework.Fixture, pod *v1.Pod, want string, command ...string) {
	f.Helper()
	poll.Eventually(f.T, framework.Timeout, strings.Join(command, " ")+" in pod "+pod.Name, func() error {
		got, err := ExecIn(f, pod, command...)
		if err == nil && got != want {
			err = fmt.Errorf("got %q, want %q", got, want)
		}
		return err
	})
}

// AwaitProbe is AwaitExec for netprobe.
func AwaitProbe(f *framework.Fixture, pod *v1.Pod, args, want string) {
	f.Helper()
	AwaitExec(f, pod, want, append([]string{Netprobe}, strings.Fields(args)...)...)
}

// AwaitInternet waits until a pod fetches the internet's page from a server name below the internet's domain.
func AwaitInternet(f *framework.Fixture, pod *v1.Pod, name string) {
	f.Helper()
	AwaitProbe(f, pod, "lookup udp "+name+"."+testbed.InternetDomain, testbed.InternetServer)
	AwaitPage(f, pod, name+"."+testbed.InternetDomain)
}

// AwaitPage waits until a pod fetches the internet's page from a server.
func AwaitPage(f *framework.Fixture, pod *v1.Pod, server string) {
	f.Helper()
	AwaitExec(f, pod, strings.TrimSpace(testbed.InternetPage), "timeout", "5", "wget", "-q", "-O", "-", "http://"+server)
}

// RequireProbe fails the test unless netprobe succeeds on the first attempt.
func RequireProbe(f *framework.Fixture, pod *v1.Pod, args string) string {
	f.Helper()
	out, err := RunProbe(f, pod, args)
	framework.Must(f.T, err)
	return out
}

// RequireProbeFails fails the test unless netprobe fails with an error that contains text.
func RequireProbeFails(f *framework.Fixture, pod *v1.Pod, args, text string) {
	f.Helper()
	if out, err := RunProbe(f, pod, args); err == nil || !strings.Contains(err.Error(), text) {
		f.Errorf("netprobe %s in pod %s: %q, %v; want an error with %q", args, pod.Name, out, err, text)
	}
}

// RequireAPIAccess fails the test unless client-go in the pod lists the namespace's pods.
func RequireAPIAccess(f *framework.Fixture, pod *v1.Pod) {
	f.Helper()
	poll.Eventually(f.T, framework.Timeout, "a list of pods from client-go in pod "+pod.Name, func() error {
		names, err := RunProbe(f, pod, "pods "+f.Namespace)
		if err == nil && !slices.Contains(strings.Fields(names), pod.Name) {
			err = fmt.Errorf("the list is %q", names)
		}
		return err
	})
}

// ResumeLimit is how soon after a restart of a gateway or a node process new flows must work.
const ResumeLimit = 10 * time.Second

// ResumptionsMetric counts the resumptions of the tunnel, at both ends.
const ResumptionsMetric = "tombolo_network_tunnel_resumptions_total"

// HoldConnection opens a connection from the pod to the Service "single". It returns the mark that gets a line for each echo.
func HoldConnection(f *framework.Fixture, client *v1.Pod) (echoes string) {
	f.Helper()
	echoes = "held-echoes"
	_, err := ExecIn(f, client, "sh", "-c",
		fmt.Sprintf("%s hold %s >/marks/%s 2>&1 &", Netprobe, Address(ClusterIP(f, "single"), ServicePort), echoes))
	framework.Must(f.T, err)
	f.AwaitMarkLines(echoes, 1)
	return echoes
}

// AwaitConnectionReset waits until the connection of HoldConnection has been reset.
func AwaitConnectionReset(f *framework.Fixture, echoes string, timeout time.Duration) {
	f.Helper()
	poll.Eventually(f.T, timeout, "a reset of the pod's connection", func() error {
		if failure := strings.ReplaceAll(f.ReadMark(echoes), "echo\n", ""); !strings.Contains(failure, "connection reset by peer") {
			return fmt.Errorf("the connection's error is %q", failure)
		}
		return nil
	})
}

// ConnectionRefused is the error of a dial that fails at connect. A flow that is accepted and then reset fails in a read instead.
const ConnectionRefused = "connect: connection refused"

// SessionScript holds one TCP connection to netprobe's echo operation, and sends lines while the mark NAME-talk exists. It stores
// the echo in the mark NAME, and never reconnects. Its reader is a separate process, because a write can still wait for the pod's own
// retransmission backoff when the link has resumed.
const SessionScript = `nc %[2]s %[3]d -e sh -c 'printf "\3\0\0\0\0\0\0\20\0"
	while sleep 0.2; do [ ! -e /marks/%[1]s-talk ] || seq 500; done & exec cat > /marks/%[1]s 2>/dev/null'; exec sleep 1d`
