// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build addons

package addons

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/tombolo-dev/tombolo/test/chart"
)

// timeout bounds each command and each wait. It allows for two emulated machines on two CPUs.
const timeout = 6 * time.Minute

func (c cluster) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

func (c cluster) readFile(name string) string {
	c.Helper()
	data, err := os.ReadFile(name)
	c.must(err)
	return string(data)
}

func (c cluster) tryKubectl(args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout) // the test's context ends before reportFailure
	defer cancel()
	out, err := c.bed.Kubectl(ctx, append([]string{"--namespace", c.namespace}, args...)...)
	return strings.TrimSpace(out), err
}

func (c cluster) kubectl(args ...string) string {
	c.Helper()
	out, err := c.tryKubectl(args...)
	c.must(err)
	return out
}

// await repeats a kubectl command until its output matches a regular expression, and returns that output.
func (c cluster) await(pattern string, args ...string) string {
	c.Helper()
	want := regexp.MustCompile(pattern)
	var out string
	var last error
	err := wait.PollUntilContextTimeout(c.Context(), 2*time.Second, timeout, true, func(context.Context) (bool, error) {
		out, last = c.tryKubectl(args...)
		return last == nil && want.MatchString(out), nil
	})
	if err != nil {
		c.Fatalf("the output of kubectl %s does not match %s (error: %v):\n%s", strings.Join(args, " "), pattern, last, out)
	}
	return out
}

// awaitPods waits until all pods of the namespace are Ready.
func (c cluster) awaitPods() {
	c.Helper()
	c.kubectl("wait", "pods", "--all", "--for=condition=Ready", "--timeout", timeout.String())
}

// apply applies a manifest file after replacing pairs of old and new strings in it.
func (c cluster) apply(file string, replacements ...string) {
	c.Helper()
	cmd := c.bed.KubectlCommand(c.Context(), "--namespace", c.namespace, "apply", "--filename", "-")
	cmd.Stdin = strings.NewReader(strings.NewReplacer(replacements...).Replace(c.readFile(file)))
	if out, err := cmd.CombinedOutput(); err != nil {
		c.Fatalf("applying %s: %v\n%s", file, err, out)
	}
}

func (c cluster) installChart(release, dir string, flags ...string) {
	c.Helper()
	args := []string{
		"upgrade", "--install", release, dir,
		"--kubeconfig", c.bed.Kubeconfig(), "--namespace", c.namespace, "--wait", "--timeout", timeout.String(),
	}
	_, err := chart.Helm(c.Context(), append(args, flags...)...)
	c.must(err)
}

// reportFailure prints the namespace's pods, events and logs if the test has failed.
func (c cluster) reportFailure() {
	if !c.Failed() {
		return
	}
	for _, command := range []string{
		"get pods --output wide",
		"get events --sort-by .lastTimestamp",
		"logs --selector !absent-label --prefix --tail 40 --ignore-errors",
	} {
		out, err := c.tryKubectl(strings.Fields(command)...)
		fmt.Fprintf(c.Output(), "$ kubectl --namespace %s %s (error: %v)\n%s\n", c.namespace, command, err, out)
	}
}
