// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"context"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/protocol/statspb"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
	"github.com/tombolo-dev/tombolo/internal/util/podvolume"
)

const (
	// storagePeriod is how long a measurement is fresh: the kubelet's default volumeStatsAggPeriod.
	storagePeriod = time.Minute
	// storageTimeout bounds one measurement. The host stops walking earlier.
	storageTimeout = 2 * time.Minute
	// storageWait is how long a scrape waits for pods that have no recent measurement, so that a single request usually gets one.
	storageWait = 500 * time.Millisecond
)

// podStorage is one measurement of a pod's volumes and logs.
type podStorage struct {
	*statspb.MeasureStorageResponse
	pod *v1.Pod
	at  time.Time // by the local clock
}

// storageCache holds the latest measurement of each running pod. Only scrapes start measurements, so an unobserved host does no work.
type storageCache struct {
	o    *Options
	host *hostStats
	wait time.Duration

	ctx     context.Context // ends the measurements
	cancel  context.CancelFunc
	running sync.WaitGroup

	// mu guards pods, its entries and calls to running.Go.
	mu   sync.Mutex
	pods map[types.UID]*storageEntry
}

type storageEntry struct {
	latest   *podStorage // nil before the first measurement and after a failed one
	inFlight bool
	// due is when the next measurement may start, unless the running containers differ from containers.
	due        time.Time
	containers string
}

func newStorageCache(o *Options, host *hostStats) *storageCache {
	c := &storageCache{o: o, host: host, wait: storageWait}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	return c
}

// close cancels the measurements and waits for them.
func (c *storageCache) close() {
	c.mu.Lock()
	c.cancel()
	c.mu.Unlock()
	c.running.Wait()
}

// storage returns the cached measurements of the running pods, and refreshes the outdated ones in the background.
func (c *storageCache) storage(ctx context.Context) map[types.UID]*podStorage {
	if c.o.LinkDown() != nil {
		return nil
	}
	if awaited := c.refreshStorage(); len(awaited) > 0 {
		ctx, cancel := context.WithTimeout(ctx, c.wait)
		defer cancel()
		for _, done := range awaited {
			select {
			case <-done:
			case <-ctx.Done():
			}
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	out := map[types.UID]*podStorage{}
	for uid, entry := range c.pods {
		if entry.latest != nil {
			out[uid] = entry.latest
		}
	}
	return out
}

// refreshStorage starts the measurements that are due and forgets the pods that do not run. It returns the completion channels of
// the measurements that are worth waiting for.
func (c *storageCache) refreshStorage() (awaited []<-chan struct{}) {
	now := c.o.Clock.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	before := c.pods
	c.pods = map[types.UID]*storageEntry{}
	for _, pod := range c.o.Pods.Pods() {
		status, err := c.o.Pods.RuntimeStatus(pod.UID)
		if err != nil || len(status.Running()) == 0 { // the volumes exist once a container runs
			continue
		}
		entry, containers := before[pod.UID], runningIDs(status)
		if entry == nil {
			entry = &storageEntry{}
		}
		c.pods[pod.UID] = entry
		if entry.inFlight || now.Before(entry.due) && containers == entry.containers || c.ctx.Err() != nil {
			continue
		}
		done := make(chan struct{})
		if entry.latest == nil || now.Sub(entry.latest.at) > 2*storagePeriod {
			awaited = append(awaited, done)
		}
		entry.inFlight, entry.containers = true, containers
		c.running.Go(func() {
			defer close(done)
			c.measureStorage(pod, status, entry)
		})
	}
	return awaited
}

func runningIDs(status *cri.PodStatus) string {
	var ids []string
	for _, c := range status.Running() {
		ids = append(ids, c.ID)
	}
	slices.Sort(ids)
	return strings.Join(ids, " ")
}

// measureStorage has the host measure a pod, and stores the result in entry.
func (c *storageCache) measureStorage(pod *v1.Pod, status *cri.PodStatus, entry *storageEntry) {
	ctx, cancel := context.WithTimeout(c.ctx, storageTimeout)
	defer cancel()
	claims := claimMounts(pod, status)
	fromDrivers := c.o.VolumeStats(ctx, pod)
	for name := range fromDrivers {
		delete(claims, name) // only the driver accesses a CSI volume
	}
	measured, err := statspb.NewStatsServiceClient(c.host.conn).MeasureStorage(ctx, &statspb.MeasureStorageRequest{
		Uid: string(pod.UID), Namespace: pod.Namespace, Name: pod.Name, Claims: claims,
	})
	err = grpcutil.ToNative(ctx, err)
	c.host.reportStatsError(err)
	now := c.o.Clock.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	entry.inFlight, entry.latest, entry.due = false, nil, now.Add(storagePeriod)
	switch {
	case err == nil:
		if measured.Volumes == nil {
			measured.Volumes = map[string]*statspb.Usage{}
		}
		maps.Copy(measured.Volumes, fromDrivers)
		entry.latest = &podStorage{MeasureStorageResponse: measured, pod: pod, at: now}
	case unreachable(err): // the next scrape retries
		entry.due = now
	}
}

// claimMounts returns one mount of each claim-backed or NFS volume, by volume name.
func claimMounts(pod *v1.Pod, status *cri.PodStatus) map[string]*statspb.Mount {
	claims := map[string]bool{}
	for i := range pod.Spec.Volumes {
		volume := &pod.Spec.Volumes[i]
		claims[volume.Name] = podvolume.ClaimName(pod, volume) != "" || volume.NFS != nil
	}
	out := map[string]*statspb.Mount{}
	for _, spec := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		container := status.Newest(spec.Name)
		for _, mount := range spec.VolumeMounts {
			if container != nil && claims[mount.Name] {
				out[mount.Name] = &statspb.Mount{ContainerId: container.ID, ContainerPath: path.Join("/", mount.MountPath)}
			}
		}
	}
	return out
}
