// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

const (
	jobInterval     = 15 * time.Second
	rolloutInterval = time.Minute
	scaleInterval   = 90 * time.Second
)

// createWorkloads creates a namespace with the workloads, and makes it the run's namespace.
func (r *run) createWorkloads(ctx context.Context, namespace string) error {
	r.namespace = namespace
	core, options, m := r.client.CoreV1(), metav1.CreateOptions{}, manifests{r.journal}
	if _, err := core.Namespaces().Create(ctx, &v1.Namespace{Name: namespace}, options); err != nil {
		return err
	}
	err := await(ctx, convergenceLimit, func() error {
		_, err := core.ServiceAccounts(namespace).Get(ctx, "default", metav1.GetOptions{})
		return err
	})
	secret := &v1.Secret{Name: secretName, StringData: map[string]string{"password": r.secret}}
	err = errors.Join(err, errorOf(core.Secrets(namespace).Create(ctx, secret, options)))
	for _, service := range services() {
		err = errors.Join(err, errorOf(core.Services(namespace).Create(ctx, service, options)))
	}
	for _, pod := range m.steadyPods() {
		err = errors.Join(err, errorOf(core.Pods(namespace).Create(ctx, pod, options)))
	}
	for _, deployment := range m.deployments() {
		err = errors.Join(err, errorOf(r.client.AppsV1().Deployments(namespace).Create(ctx, deployment, options)))
	}
	return err
}

func errorOf[T any](_ T, err error) error { return err }

// underLoad calls work while it creates Jobs, rolls out the web servers and scales the burst pods.
func (r *run) underLoad(ctx context.Context, work func(context.Context) error) error {
	loadCtx, stop := context.WithCancel(ctx)
	var load sync.WaitGroup
	repeat := func(interval time.Duration, step func(n int) error) {
		load.Go(func() {
			n := 0
			every(loadCtx, interval, func() {
				if step(n) == nil { // a step fails while the API server is down
					n++
				}
			})
		})
	}
	repeat(jobInterval, func(n int) error {
		_, err := r.client.BatchV1().Jobs(r.namespace).Create(ctx, manifests{r.journal}.job(n), metav1.CreateOptions{})
		if apierrors.IsAlreadyExists(err) {
			return nil
		}
		return err
	})
	repeat(rolloutInterval, func(n int) error {
		return r.patchDeployment(ctx, appWeb, fmt.Sprintf(`{"template": {"metadata": {"annotations": {"revision": "%d"}}}}`, n))
	})
	repeat(scaleInterval, func(n int) error {
		return r.patchDeployment(ctx, appBurst, fmt.Sprintf(`{"replicas": %d}`, (n+1)%(poolSize+1)))
	})
	err := work(ctx)
	stop()
	load.Wait()
	// One burst pod remains, so that convergence requires a working autoscaler.
	return errors.Join(err, r.patchDeployment(ctx, appBurst, `{"replicas": 1}`))
}

func (r *run) patchDeployment(ctx context.Context, name, spec string) error {
	patch := []byte(`{"spec": ` + spec + `}`)
	return errorOf(r.client.AppsV1().Deployments(r.namespace).Patch(ctx, name, types.MergePatchType, patch, metav1.PatchOptions{}))
}

// deleteWorkloads deletes the run's namespace, and waits until it is gone.
func (r *run) deleteWorkloads(ctx context.Context) error {
	r.history.expectDeletion(r.namespace)
	if err := r.client.CoreV1().Namespaces().Delete(ctx, r.namespace, metav1.DeleteOptions{}); err != nil {
		return err
	}
	r.require(ctx, checkConvergence, func() error {
		pods, err := r.client.CoreV1().Pods(r.namespace).List(ctx, metav1.ListOptions{})
		if err == nil && len(pods.Items) > 0 {
			return fmt.Errorf("%d deleted pods remain, such as %s", len(pods.Items), pods.Items[0].Name)
		}
		return err
	})
	return nil
}
