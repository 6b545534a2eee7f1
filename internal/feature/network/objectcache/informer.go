// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package objectcache

import (
	"context"

	"k8s.io/apimachinery/pkg/api/meta"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/util/typedwatch"
)

const (
	// pageSize is the number of objects that a list holds in full.
	pageSize = 500
	// A list that would take more than maxPages gets larger pages, because the API server counts the remaining objects for each one.
	maxPages = 400
)

// NewInformer returns an informer for a Group, on a resource of client. If the API server cannot stream lists, it lists in pages and
// strips each one. The informers of client-go would decode the whole list first.
func NewInformer[L runtime.Object](
	client kubernetes.Interface, resource typedwatch.Client[L], example runtime.Object,
) cache.SharedIndexInformer {
	return typedwatch.NewInformer(client, stripped[L]{resource}, example)
}

// stripped is a client whose lists hold only stripped objects.
type stripped[L runtime.Object] struct{ typedwatch.Client[L] }

func (s stripped[L]) List(ctx context.Context, _ metav1.ListOptions) (runtime.Object, error) {
	all := &metainternalversion.List{}
	version, err := listPages(ctx, s.Client, pageSize, func(page L) error {
		// Each item is a copy, so that it does not keep its page in memory.
		return meta.EachListItemWithAlloc(page, func(item runtime.Object) error {
			strip(item)
			all.Items = append(all.Items, item)
			return nil
		})
	})
	if err != nil {
		return nil, err
	}
	all.ResourceVersion = version
	return all, nil
}

// listPages lists the newest state, which satisfies any resource version that a Reflector requests, and returns its version. With the
// version "0", the API server would ignore the limit. If the list expires between two pages, the Reflector starts again.
func listPages[L runtime.Object](
	ctx context.Context, resource typedwatch.Client[L], limit int64, use func(page L) error,
) (string, error) {
	for options := (metav1.ListOptions{Limit: limit}); ; {
		page, err := resource.List(ctx, options)
		if err != nil {
			return "", err
		}
		listMeta, err := meta.ListAccessor(page)
		if err != nil {
			return "", err
		}
		if err := use(page); err != nil {
			return "", err
		}
		options.Limit = max(options.Limit, ptr.Deref(listMeta.GetRemainingItemCount(), 0)/maxPages)
		options.Continue = listMeta.GetContinue()
		if options.Continue == "" {
			return listMeta.GetResourceVersion(), nil
		}
	}
}
