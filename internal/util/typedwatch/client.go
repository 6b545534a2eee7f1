// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package typedwatch

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
)

// Client is the list and watch subset of a typed client-go client whose list type is L.
type Client[L runtime.Object] interface {
	List(ctx context.Context, options metav1.ListOptions) (L, error)
	Watch(ctx context.Context, options metav1.ListOptions) (watch.Interface, error)
}

// WithFields returns a Client that sets a field selector in every request.
func WithFields[L runtime.Object](resource Client[L], selector string) Client[L] {
	return WithOptions(resource, func(options *metav1.ListOptions) { options.FieldSelector = selector })
}

// WithLabels returns a Client that sets a label selector in every request.
func WithLabels[L runtime.Object](resource Client[L], selector string) Client[L] {
	return WithOptions(resource, func(options *metav1.ListOptions) { options.LabelSelector = selector })
}

// WithOptions returns a Client that lets modify change the options of every request.
func WithOptions[L runtime.Object](resource Client[L], modify func(*metav1.ListOptions)) Client[L] {
	return modified[L]{resource: resource, modify: modify}
}

type modified[L runtime.Object] struct {
	resource Client[L]
	modify   func(*metav1.ListOptions)
}

func (m modified[L]) List(ctx context.Context, options metav1.ListOptions) (L, error) {
	m.modify(&options)
	return m.resource.List(ctx, options)
}

func (m modified[L]) Watch(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
	m.modify(&options)
	return m.resource.Watch(ctx, options)
}

// Observed returns a Client that passes the error of every request, nil included, to observe.
func Observed[L runtime.Object](resource Client[L], observe func(error)) Client[L] {
	return observed[L]{resource: resource, observe: observe}
}

type observed[L runtime.Object] struct {
	resource Client[L]
	observe  func(error)
}

func (o observed[L]) List(ctx context.Context, options metav1.ListOptions) (L, error) {
	list, err := o.resource.List(ctx, options)
	o.observe(err)
	return list, err
}

func (o observed[L]) Watch(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
	changes, err := o.resource.Watch(ctx, options)
	o.observe(err)
	return changes, err
}
