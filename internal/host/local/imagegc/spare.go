// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package imagegc

import (
	"context"
	"time"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// spareTime bounds how long an image stays for a rollout that was undone.
const spareTime = 24 * time.Hour

// Spare keeps the present images with these IDs for spareTime, or until a container uses them. Only disk pressure removes them earlier.
func (c *Collector) Spare(ctx context.Context, ids []string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	images, err := c.o.Runtime.ListImages(ctx)
	if err != nil {
		return err
	}
	c.updateRecords(images, nil)
	for _, id := range ids {
		if r := c.known[id]; r != nil {
			r.sparedUntil = c.o.Clock.Now().Add(spareTime)
		}
	}
	return nil
}

func (c *Collector) splitSpared(images []*runtimeapi.Image) (others, spared []*runtimeapi.Image) {
	for _, image := range images {
		if c.o.Clock.Now().Before(c.known[image.GetId()].sparedUntil) {
			spared = append(spared, image)
		} else {
			others = append(others, image)
		}
	}
	return others, spared
}

// freeSpared removes spared images while the disk is under pressure, because the node would evict running pods next.
func (c *Collector) freeSpared(ctx context.Context, spared []*runtimeapi.Image) error {
	for _, image := range spared {
		disk, err := c.o.Disk(ctx)
		if err != nil || disk.CapacityBytes == 0 || usage(disk) < maxHigh && !disk.FewInodes() {
			return err
		}
		if err := c.free(ctx, image.GetSize(), []*runtimeapi.Image{image}); err != nil {
			return err
		}
	}
	return nil
}
