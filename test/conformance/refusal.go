// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"regexp"
	"slices"
	"sync"

	v1 "k8s.io/api/core/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
)

// reasonUnsupported is the status reason of a pod that was rejected for unsupported fields.
const reasonUnsupported = "UnsupportedPodSpec"

// rejectedField matches one field in the message of such a pod, where a note in parentheses follows it.
var rejectedField = regexp.MustCompile(`((?:spec|metadata)(?:\.[A-Za-z]+(?:\[[^\]]*\])*)+) \(`)

// index matches a list index, which is not part of the field's name.
var listIndex = regexp.MustCompile(`\[[^\]]*\]`)

// rejectedFields returns the fields that a message names, without their places in lists.
func rejectedFields(message string) []string {
	var fields []string
	for _, match := range rejectedField.FindAllStringSubmatch(message, -1) {
		fields = append(fields, listIndex.ReplaceAllString(match[1], "[]"))
	}
	return distinct(fields)
}

// distinct sorts the list and removes duplicates.
func distinct(list []string) []string {
	slices.Sort(list)
	return slices.Compact(list)
}

// rejections records which pods were rejected, even after they are deleted. It is safe for concurrent use.
type rejections struct {
	mu          sync.Mutex
	byNamespace map[string][]string
}

// watchRejections watches all pods until ctx is done. wait blocks until the watch has stopped.
func watchRejections(ctx context.Context, client kubernetes.Interface) (seen *rejections, wait func(), err error) {
	seen = &rejections{byNamespace: map[string][]string{}}
	factory := informers.NewSharedInformerFactory(client, 0)
	informer := factory.Core().V1().Pods().Informer()
	_, err = informer.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc:    seen.add,
		UpdateFunc: func(_, pod any) { seen.add(pod) },
	})
	if err != nil {
		return nil, nil, err
	}
	factory.StartWithContext(ctx)
	return seen, factory.Shutdown, nil
}

func (r *rejections) add(object any) {
	pod, ok := object.(*v1.Pod)
	if !ok || pod.Status.Reason != reasonUnsupported {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.byNamespace[pod.Namespace] = distinct(append(r.byNamespace[pod.Namespace], rejectedFields(pod.Status.Message)...))
}

// fields returns the rejected fields by namespace.
func (r *rejections) fields() map[string][]string {
	r.mu.Lock()
	defer r.mu.Unlock()
	all := make(map[string][]string, len(r.byNamespace))
	for namespace, fields := range r.byNamespace {
		all[namespace] = slices.Clone(fields)
	}
	return all
}
