// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/upgrade"
)

// logUpgrades adds each change of an edge host's version or upgrade state to the timeline, until the context ends.
func (r *run) logUpgrades(ctx context.Context) {
	logged := map[string]string{}
	every(ctx, pollInterval, func() {
		for _, m := range r.edge {
			node, err := r.client.CoreV1().Nodes().Get(ctx, m.node, metav1.GetOptions{})
			if err != nil {
				continue // the API server is down
			}
			a := node.Annotations
			state := fmt.Sprintf("%s at %s. %s", a[upgrade.AnnotationState], a[upgrade.AnnotationVersion], a[upgrade.AnnotationMessage])
			if state != logged[m.node] {
				logged[m.node] = state
				r.report.logf("upgrade: %s is %s", m, state)
			}
		}
	})
}

// dumpCluster appends the cluster's objects and events to files in the log directory.
func (r *run) dumpCluster(ctx context.Context) error {
	var all error
	for name, args := range map[string][]string{
		"objects.yaml": {"get", "nodes,pods,leases,configmaps,endpointslices", "--all-namespaces", "--output=yaml"},
		"events.txt": {"get", "events", "--all-namespaces", "--sort-by=.metadata.creationTimestamp",
			"--output=custom-columns=FIRST:.metadata.creationTimestamp,LAST:.lastTimestamp,OBJECT:.involvedObject.name,REASON:.reason,MESSAGE:.message"},
	} {
		file, err := os.OpenFile(filepath.Join(r.cluster.LogDir(), name), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
		if err != nil {
			return err
		}
		cmd := r.cluster.KubectlCommand(ctx, args...)
		cmd.Stdout = file
		all = errors.Join(all, cmd.Run(), file.Close())
	}
	return all
}

// checkSecrecy searches the logs, the events, containerd's metadata and the hosts' disks, including free blocks, for the Secret's value.
func (r *run) checkSecrecy(ctx context.Context) error {
	if err := r.dumpCluster(ctx); err != nil {
		return err
	}
	places := []string{r.cluster.LogDir()}
	for _, m := range r.edge {
		if _, err := m.host.Exec(ctx, "sync", "-f", m.disk.path()); err != nil {
			return err
		}
		places = append(places, m.disk.image(), m.host.Changes(), filepath.Join(m.host.Dir(), "containerd", "root", "io.containerd.metadata.v1.bolt"))
	}
	// JSON stores bytes in base64.
	args := []string{"--recursive", "--files-with-matches", "--fixed-strings",
		"-e", r.secret, "-e", base64.StdEncoding.EncodeToString([]byte(r.secret))}
	out, err := exec.CommandContext(ctx, "grep", append(args, places...)...).Output()
	for file := range strings.FieldsSeq(string(out)) {
		r.report.add(violated(checkSecret, "%s contains the Secret", file))
	}
	if exit := (*exec.ExitError)(nil); err == nil || errors.As(err, &exit) && exit.ExitCode() == 1 { // 1 means no match
		return nil
	}
	return fmt.Errorf("searching for the Secret: %w", err)
}
