// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	suiteTimeout = 3 * time.Hour
	// progressInterval is how often a running suite reports its progress.
	progressInterval = time.Minute
)

// runSuite runs the selection on a cluster and returns the results. The output of the suite and its reports go to dir.
// flags are additional flags of the suite.
func runSuite(ctx context.Context, cluster *testbed.Cluster, s selection, processes int, dir string, out io.Writer, flags ...string) (Results, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	watching, stop := context.WithCancel(ctx)
	seen, wait, err := watchRejections(watching, cluster.Client())
	if err != nil {
		stop()
		return nil, fmt.Errorf("watching for rejected pods: %w", err)
	}
	defer func() { stop(); wait() }()

	logFile := filepath.Join(dir, "suite.log")
	log, err := os.Create(logFile)
	if err != nil {
		return nil, err
	}
	defer log.Close()
	const reportName = "report.json"
	args := append([]string{
		"--procs=" + strconv.Itoa(s.processes(processes)), "--timeout=" + suiteTimeout.String(), "--no-color", "--silence-skips",
		"--output-dir=" + dir, "--json-report=" + reportName, "--junit-report=report.xml",
	}, s.arguments()...)
	args = append(args, filepath.Join(cluster.Bin(), "e2e.test"), "--")
	args = slices.Concat(args, flagsFor(cluster), flags)
	cmd := cluster.Command(ctx, "ginkgo", args...)
	// The suite needs no proxy, and the testbed's NO_PROXY would make kubectl bypass the proxy that one test starts.
	cmd.Env = append(cmd.Env, "HTTP_PROXY=", "http_proxy=", "HTTPS_PROXY=", "https_proxy=", "NO_PROXY=", "no_proxy=")
	// On an interrupt, ginkgo cleans up and writes its report.
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = time.Minute
	if err := os.Remove(filepath.Join(dir, reportName)); err != nil && !errors.Is(err, fs.ErrNotExist) { // a stale report would be mistaken for this run's
		return nil, err
	}
	progress := newDots(log, out)
	cmd.Stdout, cmd.Stderr = progress, progress
	ran := cmd.Run()
	progress.stop()
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	data, err := os.ReadFile(filepath.Join(dir, reportName))
	if err != nil {
		return nil, fmt.Errorf("the suite wrote no report: %w; output: %s", errors.Join(ran, err), logFile)
	}
	// The report lists the failed tests.
	if exit := (&exec.ExitError{}); ran != nil && !errors.As(ran, &exit) {
		return nil, fmt.Errorf("running ginkgo: %w; output: %s", ran, logFile)
	}
	results, err := parseReport(data, seen.fields())
	if err != nil {
		return nil, fmt.Errorf("%w; output: %s", err, logFile)
	}
	return results, nil
}

// suiteFlags are flags of the suite itself.
const suiteFlags = "--provider=skeleton --num-nodes=1 --minStartupPods=0 --allowed-not-ready-nodes=-1 --dump-logs-on-failure=false"

// flagsFor returns suiteFlags and the flags that locate the cluster.
func flagsFor(cluster *testbed.Cluster) []string {
	kubectl := filepath.Join(cluster.Bin(), "kubectl")
	// A test copies kubectl into a pod, where a symbolic link would dangle.
	if target, err := filepath.EvalSymlinks(kubectl); err == nil {
		kubectl = target
	}
	return append(strings.Fields(suiteFlags), "--kubeconfig="+cluster.Kubeconfig(), "--kubectl-path="+kubectl)
}

// dots counts the finished tests, for each of which ginkgo prints a dot, and reports the count periodically.
type dots struct {
	log, out io.Writer
	ended    atomic.Int64
	begin    time.Time
	quit     chan struct{}
	done     chan struct{}
}

// newDots starts the progress reports. The caller must call stop.
func newDots(log, out io.Writer) *dots {
	d := &dots{log: log, out: out, begin: time.Now(), quit: make(chan struct{}), done: make(chan struct{})}
	go d.reportProgress()
	return d
}

func (d *dots) Write(b []byte) (int, error) {
	for _, r := range string(b) {
		if r == '•' {
			d.ended.Add(1)
		}
	}
	return d.log.Write(b)
}

func (d *dots) reportProgress() {
	defer close(d.done)
	ticker := time.NewTicker(progressInterval)
	defer ticker.Stop()
	for {
		select {
		case <-d.quit:
			return
		case <-ticker.C:
			fmt.Fprintf(d.out, "  %d tests have finished after %s\n", d.ended.Load(), time.Since(d.begin).Round(time.Second))
		}
	}
}

func (d *dots) stop() {
	close(d.quit)
	<-d.done
}
