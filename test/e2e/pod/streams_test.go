// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pod

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/remotecommand"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// bulk is the amount of data that is sent through kubectl exec and kubectl cp.
const bulk = 100 << 20

func TestExecReturnsOutputErrorsAndExitCodes(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	f.AwaitPodReady(f.CreatePod(f.NewPod("shell", "exec sleep 1d")))
	for _, code := range []int{0, 3, 137} {
		_, err := f.TryKubectl(nil, "exec", "shell", "--", "sh", "-c", fmt.Sprintf("exit %d", code))
		got := 0
		if exit, ok := errors.AsType[*exec.ExitError](err); ok {
			got = exit.ExitCode()
		} else if err != nil {
			got = -1
		}
		if got != code {
			t.Errorf("exit code %d, want %d: %v", got, code, err)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), framework.Timeout)
	defer cancel()
	var stdout, stderr bytes.Buffer
	cmd := f.KubectlCommand(ctx, "exec", "-i", "shell", "--", "sh", "-c", "cat; echo to stderr >&2")
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader("to stdout\n"), &stdout, &stderr
	framework.Must(t, cmd.Run())
	if stdout.String() != "to stdout\n" || stderr.String() != "to stderr\n" {
		t.Errorf("stdout %q, stderr %q", stdout.String(), stderr.String())
	}
	if _, err := f.TryKubectl(nil, "exec", "shell", "--", "no-such-program"); err == nil || !strings.Contains(err.Error(), "no-such-program") {
		t.Errorf("exec of a program that is not there: %v", err)
	}
}

func TestTTYResize(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	f.AwaitPodReady(f.CreatePod(f.NewPod("terminal", "exec sleep 1d")))
	request := f.Client().CoreV1().RESTClient().Post().Namespace(f.Namespace).Resource("pods").Name("terminal").SubResource("exec").
		VersionedParams(&v1.PodExecOptions{
			Container: "main", Stdin: true, Stdout: true, TTY: true,
			Command: []string{"sh", "-c", `until [ "$(stty size)" = "25 81" ]; do sleep 0.1; done; echo first; read line; until [ "$(stty size)" = "44 133" ]; do sleep 0.1; done; echo "read $line"; exit 7`},
		}, scheme.ParameterCodec)
	config := f.Env.Cluster.RESTConfig()
	spdy, err := remotecommand.NewSPDYExecutor(config, "POST", request.URL())
	framework.Must(t, err)
	websocket, err := remotecommand.NewWebSocketExecutor(config, "GET", request.URL().String())
	framework.Must(t, err)
	for protocol, executor := range map[string]remotecommand.Executor{"SPDY": spdy, "WebSocket": websocket} {
		t.Run(protocol, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), framework.Timeout)
			defer cancel()
			in, typed := io.Pipe()
			out := &framework.OutputWatcher{Lines: make(chan string, 100)}
			size := make(framework.TerminalSizes, 1)
			size <- remotecommand.TerminalSize{Width: 81, Height: 25}
			ended := make(chan error, 1)
			go func() {
				ended <- executor.StreamWithContext(ctx, remotecommand.StreamOptions{Stdin: in, Stdout: out, Tty: true, TerminalSizeQueue: size})
			}()
			out.Await(t, "first")
			size <- remotecommand.TerminalSize{Width: 133, Height: 44}
			_, err := io.WriteString(typed, "word\n")
			framework.Must(t, err)
			out.Await(t, "read word")
			close(size)
			if err := <-ended; err == nil || !strings.Contains(err.Error(), "exit code 7") {
				t.Errorf("ended with %v, want exit code 7", err)
			}
		})
	}
}

// bulkFile creates a file of random bytes and returns its checksum.
func bulkFile(fixture *framework.Fixture) (name, checksum string) {
	fixture.Helper()
	name = filepath.Join(fixture.TempDir(), "bulk")
	f, err := os.Create(name)
	framework.Must(fixture.T, err)
	defer f.Close()
	sum := sha256.New()
	_, err = io.CopyN(io.MultiWriter(f, sum), rand.Reader, bulk)
	framework.Must(fixture.T, err)
	return name, hex.EncodeToString(sum.Sum(nil))
}

func checksum(t *testing.T, name string) string {
	t.Helper()
	f, err := os.Open(name)
	framework.Must(t, err)
	defer f.Close()
	sum := sha256.New()
	_, err = io.Copy(sum, f)
	framework.Must(t, err)
	return hex.EncodeToString(sum.Sum(nil))
}

func TestStreamsTransferBulkDataIntact(t *testing.T) {
	t.Parallel()
	fixture := framework.OnSharedNode(t)
	fixture.AwaitPodReady(fixture.CreatePod(fixture.NewPod("bulk", "exec sleep 1d")))
	name, want := bulkFile(fixture)
	f, err := os.Open(name)
	framework.Must(t, err)
	defer f.Close()

	got, err := fixture.TryKubectl(f, "exec", "-i", "bulk", "--", "sh", "-c", "tee /tmp/there | sha256sum")
	framework.Must(t, err)
	if !strings.HasPrefix(got, want) {
		t.Errorf("sent through exec: checksum %s, want %s", got, want)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*framework.Timeout)
	defer cancel()
	sum := sha256.New()
	back := fixture.KubectlCommand(ctx, "exec", "bulk", "--", "cat", "/tmp/there")
	back.Stdout = sum
	framework.Must(t, back.Run())
	if got := hex.EncodeToString(sum.Sum(nil)); got != want {
		t.Errorf("received through exec: checksum %s, want %s", got, want)
	}

	fixture.Kubectl("cp", name, "bulk:/tmp/copied")
	if got := fixture.Kubectl("exec", "bulk", "--", "sha256sum", "/tmp/copied"); !strings.HasPrefix(got, want) {
		t.Errorf("sent through cp: checksum %s, want %s", got, want)
	}
	returned := filepath.Join(t.TempDir(), "returned")
	fixture.Kubectl("cp", "bulk:/tmp/copied", returned)
	if got := checksum(t, returned); got != want {
		t.Errorf("received through cp: checksum %s, want %s", got, want)
	}
}

func TestAttachPropagatesStdinEOF(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	pod := f.AwaitPodReady(f.CreatePod(f.NewPod("listener", `cat > /tmp/in; echo "got $(wc -c < /tmp/in) bytes"`, framework.WithRestartPolicy(v1.RestartPolicyNever), func(p *v1.Pod) {
		p.Spec.Containers[0].Stdin, p.Spec.Containers[0].StdinOnce = true, true
	})))
	input := strings.Repeat("0123456789abcde\n", 1<<16) // 1 MiB
	out, err := f.TryKubectl(strings.NewReader(input), "attach", "-i", "listener")
	framework.Must(t, err)
	want := fmt.Sprintf("got %d bytes\n", len(input))
	f.AwaitPhase(pod, v1.PodSucceeded)
	if logged := f.Kubectl("logs", "listener"); logged != want {
		t.Errorf("logged %q, want %q", logged, want)
	}
	if !strings.Contains(out, want) {
		t.Errorf("attach printed %q, want %q", out, want)
	}
}
