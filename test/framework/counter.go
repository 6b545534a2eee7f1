// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"strings"
)

// A Counter is a kubectl session whose command prints numbered lines.
type Counter struct {
	f      *Fixture
	name   string
	cmd    *exec.Cmd
	stderr bytes.Buffer
}

// counterTail is the number of lines that a Counter prints at once before it exits. They exceed the window of an idle flow.
const counterTail = 60000

// CounterScript returns the shell script of the Counter with a name. It waits for a line of input, so that kubectl attach misses nothing.
func CounterScript(name string) string {
	return fmt.Sprintf(`read start; i=1; until [ -e /marks/%[1]s.stop ]; do echo $i; i=$((i+1)); sleep 0.1; done
		seq $i $((i+%[2]d)); echo $((i+%[2]d)) >/marks/%[1]s.last`, name, counterTail)
}

// StartCounter runs kubectl with arguments that connect to CounterScript(name), and waits for the first output.
func StartCounter(f *Fixture, name string, args ...string) *Counter {
	f.Helper()
	output, err := os.Create(f.MarkPath(name))
	Must(f.T, err)
	defer output.Close()
	c := &Counter{f: f, name: name, cmd: f.KubectlCommand(f.Context(), args...)}
	c.cmd.Stdout, c.cmd.Stderr = output, &c.stderr
	input, err := c.cmd.StdinPipe()
	Must(f.T, err)
	Must(f.T, c.cmd.Start())
	_, err = fmt.Fprintln(input)
	Must(f.T, err)
	c.AwaitProgress()
	return c
}

// ExecCounter starts a Counter in a pod with kubectl exec.
func ExecCounter(f *Fixture, pod, name string) *Counter {
	f.Helper()
	return StartCounter(f, name, "exec", "-i", pod, "--", "sh", "-c", CounterScript(name))
}

// AwaitProgress waits until kubectl has received more lines than can have been in its buffers.
func (c *Counter) AwaitProgress() {
	c.f.Helper()
	c.f.AwaitMarkLines(c.name, c.f.MarkLines(c.name)+5)
}

// Stop makes the command print its last lines and exit.
func (c *Counter) Stop() { c.f.PutMark(c.name + ".stop") }

// Wait returns the result of kubectl.
func (c *Counter) Wait() error {
	if err := c.cmd.Wait(); err != nil {
		return fmt.Errorf("%s: %w: %s", c.name, err, &c.stderr)
	}
	return nil
}

// RequireComplete stops the command, and requires the exit status 0 and every line exactly once.
func (c *Counter) RequireComplete() {
	c.f.Helper()
	c.Stop()
	Must(c.f.T, c.Wait())
	lines := strings.Fields(c.f.ReadMark(c.name))
	for i, line := range lines {
		if line != fmt.Sprint(i+1) {
			c.f.Fatalf("line %d of %s is %q", i+1, c.name, line)
		}
	}
	if last := c.f.ReadMark(c.name + ".last"); last != fmt.Sprintln(len(lines)) {
		c.f.Fatalf("%s has %d lines, want %q", c.name, len(lines), last)
	}
}
