// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/tombolo-dev/tombolo/test/poll"
)

const (
	// PollInterval is for tests that sample a state.
	PollInterval = 100 * time.Millisecond
	// Timeout bounds a wait for a step that takes a second or two on an idle machine. Tests share the machine with each other.
	Timeout = 3 * time.Minute
)

// Must stops the test if err is not nil.
func Must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Fixture is one test on one node, with a namespace of its own.
type Fixture struct {
	*testing.T
	*Node
	Namespace string
	// MarkDir is a directory on the host for the test's pods.
	MarkDir string
}

// NewFixture creates a namespace and a directory for the test. If the test fails, it records the state of the test's pods.
func NewFixture(t *testing.T, node *Node) *Fixture {
	t.Helper()
	client := node.Env.Cluster.Client()
	ns, err := client.CoreV1().Namespaces().Create(t.Context(),
		&v1.Namespace{GenerateName: "e2e-"}, metav1.CreateOptions{})
	Must(t, err)
	f := &Fixture{T: t, Node: node, Namespace: ns.Name, MarkDir: filepath.Join(node.MarksRoot(), ns.Name)}
	Must(t, os.Mkdir(f.MarkDir, 0o755))
	Must(t, os.Chmod(f.MarkDir, 0o777)) // whatever the umask
	t.Cleanup(func() {
		if t.Failed() {
			f.report()
		}
		_ = client.CoreV1().Namespaces().Delete(context.Background(), f.Namespace, metav1.DeleteOptions{})
	})
	node.Env.AwaitAccount(t, f.Namespace)
	return f
}

// AwaitAccount waits until a namespace has its default service account, which pod creation requires.
func (e *Environment) AwaitAccount(t *testing.T, namespace string) {
	t.Helper()
	poll.Eventually(t, Timeout, "a service account in "+namespace, func() error {
		_, err := e.Cluster.Client().CoreV1().ServiceAccounts(namespace).Get(t.Context(), "default", metav1.GetOptions{})
		return err
	})
}

// Subtest is the fixture for a subtest, in the same namespace.
func (f *Fixture) Subtest(t *testing.T) *Fixture {
	return &Fixture{T: t, Node: f.Node, Namespace: f.Namespace, MarkDir: f.MarkDir}
}

// report records diagnostics for a failure.
func (f *Fixture) report() {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	for _, args := range [][]string{
		{"get", "pods", "-n", f.Namespace, "-o", "yaml", "--show-managed-fields=false"},
		{"get", "events", "-n", f.Namespace, "--sort-by=.lastTimestamp"},
		{"describe", "node", f.NodeName},
	} {
		out, err := f.Env.Cluster.Kubectl(ctx, args...)
		Diagnosef(f.T, "$ kubectl %s\n%s%v", strings.Join(args, " "), out, err)
	}
	out, err := f.Host.Crictl(ctx, "ps", "-a")
	Diagnosef(f.T, "$ crictl ps -a\n%s%v", out, err)
	f.Logf("logs of every part: %s", f.Env.Cluster.LogDir())
}

// Client returns a client with the administrator's permissions.
func (f *Fixture) Client() kubernetes.Interface { return f.Env.Cluster.Client() }

// Kubectl runs kubectl in the test's namespace and returns its output.
func (f *Fixture) Kubectl(args ...string) string {
	f.Helper()
	out, err := f.TryKubectl(nil, args...)
	if err != nil {
		f.Fatal(err)
	}
	return out
}

// TryKubectl is Kubectl with an input, and with an error instead of a failure.
func (f *Fixture) TryKubectl(stdin io.Reader, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(f.Context(), 2*Timeout)
	defer cancel()
	var stdout, stderr bytes.Buffer
	cmd := f.KubectlCommand(ctx, args...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = stdin, &stdout, &stderr
	if err := cmd.Run(); err != nil {
		return stdout.String(), fmt.Errorf("kubectl %s: %w: %s", strings.Join(args, " "), err, stderr.String())
	}
	return stdout.String(), nil
}

// KubectlCommand returns a kubectl command for the test's namespace, without starting it.
func (f *Fixture) KubectlCommand(ctx context.Context, args ...string) *exec.Cmd {
	return f.Env.Cluster.KubectlCommand(ctx, append([]string{"-n", f.Namespace}, args...)...)
}

// Plugin runs kubectl tombolo, and returns all of its output.
func (f *Fixture) Plugin(args ...string) (string, error) {
	cmd := f.Env.Cluster.KubectlCommand(f.Context(), append([]string{"tombolo"}, args...)...)
	cmd.Env = append(cmd.Env, "PATH="+KubectlPluginDir(f.T)+":"+os.Getenv("PATH"))
	out, err := cmd.CombinedOutput()
	f.Logf("$ kubectl tombolo %s\n%s", strings.Join(args, " "), out)
	return string(out), err
}
