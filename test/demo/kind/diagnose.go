// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"time"
)

const diagnosisTimeout = time.Minute

// A pod has the fields that explain why it is not ready. The API's own types would delay the demo's first checks by their build.
type pod struct {
	Metadata struct{ Namespace, Name string }
	Status   struct {
		Phase                                    string
		Conditions                               []podCondition
		InitContainerStatuses, ContainerStatuses []containerStatus
	}
}

type podCondition struct{ Type, Status, Message string }

type containerStatus struct {
	Name string
	// ContainerID is empty until the container's first start.
	ContainerID string
	State       struct {
		Waiting struct{ Reason, Message string }
	}
}

func (p pod) healthy() bool {
	ready := func(c podCondition) bool { return c.Type == "Ready" && c.Status == "True" }
	return p.Status.Phase == "Succeeded" || slices.ContainsFunc(p.Status.Conditions, ready)
}

// diagnose explains a failed step by the pods that are not ready. It prints nothing after an interruption, or without a cluster.
func (d *demo) diagnose(ctx context.Context, out io.Writer) error {
	if ctx.Err() != nil || !d.hasCluster {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, diagnosisTimeout)
	defer cancel()
	text, err := d.shell.Output(ctx, "kubectl get pods --all-namespaces -o json")
	if err != nil {
		return err
	}
	var list struct{ Items []pod }
	if err := json.Unmarshal([]byte(text), &list); err != nil {
		return fmt.Errorf("parsing the list of pods: %w", err)
	}
	unready := slices.DeleteFunc(list.Items, pod.healthy)
	fmt.Fprintf(out, "\n== The step failed. Pods that are not ready: %d\n", len(unready))
	for _, p := range unready {
		d.printPod(ctx, out, p)
	}
	return nil
}

func (d *demo) printPod(ctx context.Context, out io.Writer, p pod) {
	fmt.Fprintf(out, "\nPod %s/%s is %s\n", p.Metadata.Namespace, p.Metadata.Name, p.Status.Phase)
	for _, c := range p.Status.Conditions {
		if c.Type == "PodScheduled" && c.Status != "True" {
			fmt.Fprintln(out, c.Message)
		}
	}
	for _, c := range slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses) {
		if waiting := c.State.Waiting; waiting.Reason != "" {
			fmt.Fprintf(out, "Container %s is waiting: %s %s\n", c.Name, waiting.Reason, waiting.Message)
		}
		if c.ContainerID == "" {
			continue
		}
		// The timeout keeps a pod on an unreachable host from hiding the logs of the others.
		logs := fmt.Sprintf("kubectl logs --request-timeout 5s --tail 20 -n %s %s -c %s", p.Metadata.Namespace, p.Metadata.Name, c.Name)
		text, err := d.shell.Output(ctx, logs)
		if err != nil {
			fmt.Fprintln(out, err)
			continue
		}
		fmt.Fprintf(out, "$ %s\n%s", logs, text)
	}
}
