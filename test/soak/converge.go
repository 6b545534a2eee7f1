// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/upgrade"
	"github.com/tombolo-dev/tombolo/internal/util/conditions"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/soak/journal"
)

const (
	// convergenceLimit is the time after the last fault within which everything must work again.
	convergenceLimit = 5 * time.Minute
	// startLimit is the time within which a pod must start on a converged node.
	startLimit = 30 * time.Second
	// recent is the age up to which a client's success shows that its traffic works.
	recent = 5 * time.Second
)

// converged returns nil if Tombolo and the workloads are in their desired state, and all traffic works.
func (r *run) converged(ctx context.Context) error {
	return errors.Join(r.releaseSettled(ctx), r.edgeNodesSettled(ctx), r.podsSettled(ctx), r.controllersSettled(ctx), r.trafficFlows())
}

func (r *run) releaseSettled(ctx context.Context) error {
	pods, err := r.client.CoreV1().Pods(releaseNamespace).List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	image := r.release.installed().image().Names[0]
	isInstalled := func(c v1.Container) bool { return c.Image == image }
	for _, pod := range pods.Items {
		if !isReady(&pod) || !slices.ContainsFunc(slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers), isInstalled) {
			err = errors.Join(err, fmt.Errorf("pod %s is not ready at the installed version", pod.Name))
		}
	}
	for slot := range poolSize {
		name := fmt.Sprint(objectName(edgePool), "-", slot)
		runsSlot := func(pod v1.Pod) bool {
			return pod.Name == name && slices.ContainsFunc(pod.Spec.Containers, isInstalled)
		}
		if !slices.ContainsFunc(pods.Items, runsSlot) {
			err = errors.Join(err, fmt.Errorf("no pod %s runs the installed version", name))
		}
	}
	return err
}

// edgeNodesSettled returns nil if the edge Nodes are Ready and under no pressure, and their hosts run the installed version.
func (r *run) edgeNodesSettled(ctx context.Context) (all error) {
	for _, m := range r.edge {
		node, err := r.client.CoreV1().Nodes().Get(ctx, m.node, metav1.GetOptions{})
		if err != nil {
			return err
		}
		if len(node.Status.Conditions) == 0 || len(node.Spec.Taints) != 1 {
			all = errors.Join(all, fmt.Errorf("node %s has the taints %v", node.Name, node.Spec.Taints))
		}
		for _, c := range node.Status.Conditions {
			if (c.Type == v1.NodeReady) != (c.Status == v1.ConditionTrue) {
				all = errors.Join(all, fmt.Errorf("node %s has %s=%s: %s", node.Name, c.Type, c.Status, c.Message))
			}
		}
		a := node.Annotations
		if a[upgrade.AnnotationVersion] != r.release.installed().name || a[upgrade.AnnotationState] != string(upgrade.Current) {
			all = errors.Join(all, fmt.Errorf("the host of %s is at %s and %s: %s",
				node.Name, a[upgrade.AnnotationVersion], a[upgrade.AnnotationState], a[upgrade.AnnotationMessage]))
		}
	}
	return all
}

// podsSettled returns nil if no pod is terminating, and each healthy pod that has not ended is ready and really runs.
func (r *run) podsSettled(ctx context.Context) error {
	pods, err := r.client.CoreV1().Pods(r.namespace).List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	for _, pod := range pods.Items {
		switch {
		case pod.DeletionTimestamp != nil:
			err = errors.Join(err, fmt.Errorf("pod %s on %s is terminating", pod.Name, pod.Spec.NodeName))
		case isTerminal(&pod), pod.Name == appCrashing, pod.Name == appHanging:
		case !isReady(&pod):
			err = errors.Join(err, fmt.Errorf("pod %s on %q is %s and not ready", pod.Name, pod.Spec.NodeName, pod.Status.Phase))
		case !r.journal.Running(string(pod.UID)):
			err = errors.Join(err, fmt.Errorf("pod %s on %s is reported as ready, but does not run", pod.Name, pod.Spec.NodeName))
		}
	}
	return err
}

func isReady(pod *v1.Pod) bool {
	return pod.DeletionTimestamp == nil && conditions.PodIs(pod, v1.PodReady)
}

func (r *run) controllersSettled(ctx context.Context) error {
	deployments, deploymentsErr := r.client.AppsV1().Deployments(r.namespace).List(ctx, metav1.ListOptions{})
	jobs, jobsErr := r.client.BatchV1().Jobs(r.namespace).List(ctx, metav1.ListOptions{})
	daemonSets, daemonSetsErr := r.client.AppsV1().DaemonSets(r.namespace).List(ctx, metav1.ListOptions{})
	err := errors.Join(deploymentsErr, jobsErr, daemonSetsErr)
	if err != nil {
		return err
	}
	for _, set := range daemonSets.Items {
		err = errors.Join(err, nodes.CheckRolledOut(&set, poolSize))
	}
	for _, d := range deployments.Items {
		s, want := d.Status, *d.Spec.Replicas
		if s.ObservedGeneration != d.Generation || s.Replicas != want || s.UpdatedReplicas != want || s.AvailableReplicas != want {
			err = errors.Join(err, fmt.Errorf("deployment %s has %d updated and %d available of %d replicas", d.Name, s.UpdatedReplicas, s.AvailableReplicas, want))
		}
	}
	// A Job is deleted soon after it has finished.
	for _, job := range jobs.Items {
		err = errors.Join(err, fmt.Errorf("job %s remains", job.Name))
	}
	return err
}

// trafficFlows returns nil if each client has recently reached each of its targets.
func (r *run) trafficFlows() error {
	events, err := r.journal.Events()
	if err != nil {
		return err
	}
	type flow struct{ node, target string }
	works := map[flow]bool{}
	for _, e := range events {
		switch {
		case time.Since(e.Time) > recent:
		case e.Kind == journal.Written:
			works[flow{e.Node, appDatabase}] = true
		case e.Kind == journal.Served, e.Kind == journal.Echoed:
			works[flow{e.Node, e.Subject}] = true
		}
	}
	for _, node := range clientNodes {
		for _, target := range append([]string{appWeb, appDatabase}, echoTargets...) {
			if !works[flow{node, target}] {
				err = errors.Join(err, fmt.Errorf("the client on %s does not reach %s", node, target))
			}
		}
	}
	return err
}

// checkPodStarts starts one more pod beside the crashing and the hanging pod.
func (r *run) checkPodStarts(ctx context.Context) error {
	pods := r.client.CoreV1().Pods(r.namespace)
	for _, m := range r.edge {
		pod, err := pods.Create(ctx, manifests{r.journal}.steadyPod("canary-"+m.node, m.node, "serve"), metav1.CreateOptions{})
		if err != nil {
			return err
		}
		err = await(ctx, startLimit, func() error {
			if !r.journal.Running(string(pod.UID)) {
				return fmt.Errorf("pod %s has not started within %s", pod.Name, startLimit)
			}
			return nil
		})
		if err != nil {
			r.report.add(violated(checkDelay, "%v", err))
		}
	}
	return nil
}
