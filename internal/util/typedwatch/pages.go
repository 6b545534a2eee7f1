// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package typedwatch

import (
	"context"

	"k8s.io/apimachinery/pkg/api/meta"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
)

const (
	// PageSize is the number of objects that a list of Paged holds in full.
	PageSize = 500
	// A list that would take more than maxPages gets larger pages, because the API server counts the remaining objects for each one.
	maxPages = 400
)

// Paged returns a Client that lists in pages, and keeps only the result of strip for each object. If the API server cannot stream lists,
// the informers of client-go would decode the whole list first. An informer's transform still gets each result.
func Paged[L runtime.Object](resource Client[L], strip func(runtime.Object) runtime.Object) Client[runtime.Object] {
	return paged[L]{Client: resource, strip: strip}
}

type paged[L runtime.Object] struct {
	Client[L]
	strip func(runtime.Object) runtime.Object
}

func (p paged[L]) List(ctx context.Context, _ metav1.ListOptions) (runtime.Object, error) {
	all := &metainternalversion.List{}
	version, err := ListPages(ctx, p.Client, PageSize, func(page L) error {
		// Each item is a copy, so that it does not keep its page in memory.
		return meta.EachListItemWithAlloc(page, func(item runtime.Object) error {
			all.Items = append(all.Items, p.strip(item))
			return nil
		})
	})
	if err != nil {
		return nil, err
	}
	all.ResourceVersion = version
	return all, nil
}

// ListPages lists the newest state, which satisfies any resource version that a Reflector requests, and returns its version. With the
// version "0", the API server would ignore the limit. If the list expires between two pages, the Reflector starts again.
func ListPages[L runtime.Object](
	ctx context.Context, resource Client[L], limit int64, use func(page L) error,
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
