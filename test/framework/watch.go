// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
)

var errWatchClosed = errors.New("the watch closed before the action had finished")

// VersionsDuring returns the objects that a watch delivers during an action, and stops the watch. It returns an error if the watch ends
// early, because a check of the remaining versions could pass by mistake.
func VersionsDuring[T runtime.Object](watcher watch.Interface, action func()) ([]T, error) {
	defer watcher.Stop()
	finished := make(chan struct{})
	result := make(chan error, 1)
	var versions []T
	go func() {
		var err error
		versions, err = collectVersions[T](watcher, finished)
		result <- err
	}()
	action()
	close(finished)
	err := <-result
	return versions, err
}

func collectVersions[T runtime.Object](watcher watch.Interface, finished <-chan struct{}) (versions []T, err error) {
	for {
		select {
		case <-finished:
			return versions, nil
		case event, open := <-watcher.ResultChan():
			if !open {
				return nil, errWatchClosed
			}
			object, ok := event.Object.(T)
			if !ok {
				return nil, fmt.Errorf("the watch has failed: %w", apierrors.FromObject(event.Object))
			}
			versions = append(versions, object)
		}
	}
}
