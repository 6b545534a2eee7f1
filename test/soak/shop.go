// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/test/registry"
)

const (
	// Both edge hosts together download an image in 24 s.
	shopImageSize = 3 << 20
	registryRate  = 256 << 10
	// shopInterval is the period at which the shop gets a new image, if its last one runs on each host.
	shopInterval = 20 * time.Second
)

// A shop is the DaemonSet with tombolo.dev/pull-before-stop, and the registry of its images. It is safe for concurrent use.
type shop struct {
	registry *registry.Slow

	mu     sync.Mutex
	record shopRecord
}

// A shopRecord is what the run has observed of the shop's releases.
type shopRecord struct {
	// images has the image of each release, oldest first.
	images []string
	// lastMissing is the last time at which containerd lacked an image.
	lastMissing map[imageOnNode]time.Time
}

type imageOnNode struct{ image, node string }

// startShop starts the registry. The caller must close it.
func (r *run) startShop(ctx context.Context) error {
	if err := r.authorizeWaits(ctx); err != nil {
		return err
	}
	slow, err := registry.StartSlow(ctx, r.cluster.Address())
	if err != nil {
		return err
	}
	slow.SetRate(registryRate)
	r.shop = &shop{registry: slow, record: shopRecord{images: []string{workloadImage}, lastMissing: map[imageOnNode]time.Time{}}}
	for _, m := range r.edge {
		err = errors.Join(err, m.host.AllowPlainRegistry(slow.Address))
	}
	return err
}

// authorizeWaits lets the node pods get the shop's DaemonSet. The chart does so only with values such as cluster.podToPod, with which a
// host's routes follow the pods of the cluster, and so never return to the baseline.
func (r *run) authorizeWaits(ctx context.Context) error {
	_, roleErr := r.cluster.Kubectl(ctx, "create", "clusterrole", appShop, "--verb=get", "--resource=daemonsets,controllerrevisions")
	_, bindingErr := r.cluster.Kubectl(ctx, "create", "clusterrolebinding", appShop, "--clusterrole="+appShop,
		"--group=system:serviceaccounts:"+releaseNamespace)
	return errors.Join(roleErr, bindingErr)
}

func (s *shop) update(change func(*shopRecord)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change(&s.record)
}

func (s *shop) snapshot() shopRecord {
	s.mu.Lock()
	defer s.mu.Unlock()
	record := s.record
	record.lastMissing = maps.Clone(record.lastMissing)
	return record
}

func (s shopRecord) newestImage() string { return s.images[len(s.images)-1] }

// whileReleasing calls work while it releases new images of the shop.
func (r *run) whileReleasing(ctx context.Context, work func(context.Context) error) error {
	releasing, stop := context.WithCancel(ctx)
	var releaser sync.WaitGroup
	releaser.Go(func() {
		every(releasing, shopInterval, func() {
			if err := r.releaseShop(ctx); err != nil {
				r.report.logf("shop: %v", err)
			}
		})
	})
	err := work(ctx)
	stop()
	releaser.Wait()
	return errors.Join(err, r.patchShop(ctx))
}

// releaseShop adds an image only if the last one runs on each host, so that each pod has one possible replacement. Otherwise it repeats
// the last patch, which fails while the API server is down.
func (r *run) releaseShop(ctx context.Context) error {
	record := r.shop.snapshot()
	if r.history.countRunning(appShop, record.newestImage()) == poolSize {
		image, err := r.shop.registry.Add(ctx, fmt.Sprint(appShop, ":", len(record.images)), shopImageSize)
		if err != nil {
			return err
		}
		r.shop.update(func(s *shopRecord) { s.images = append(s.images, image.Name) })
		r.report.logf("shop: releasing %s", image.Name)
	}
	return r.patchShop(ctx)
}

func (r *run) patchShop(ctx context.Context) error {
	const format = `[{"op": "replace", "path": "/spec/template/spec/containers/0/image", "value": %q}]`
	patch := fmt.Appendf(nil, format, r.shop.snapshot().newestImage())
	return errorOf(r.client.AppsV1().DaemonSets(r.namespace).Patch(ctx, appShop, types.JSONPatchType, patch, metav1.PatchOptions{}))
}

// observeImages asks each host's containerd for the newest image, so that the check does not depend on what Tombolo reports.
func (r *run) observeImages(ctx context.Context) {
	image := r.shop.snapshot().newestImage()
	for _, m := range r.edge {
		asked := time.Now()
		// The call fails while containerd is down.
		if present, err := m.host.HasImage(ctx, image); err == nil && !present {
			r.shop.update(func(s *shopRecord) { s.lastMissing[imageOnNode{image, m.node}] = asked })
		}
	}
}
