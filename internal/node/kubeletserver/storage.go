// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	stats "k8s.io/kubelet/pkg/apis/stats/v1alpha1"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/protocol/statspb"
	"github.com/tombolo-dev/tombolo/internal/util/podvolume"
)

// The kubelet's storage metrics in /metrics.
var (
	volumeCapacity   = volumeDesc("kubelet_volume_stats_capacity_bytes", "Capacity of the volume in bytes.")
	volumeAvailable  = volumeDesc("kubelet_volume_stats_available_bytes", "Number of available bytes in the volume.")
	volumeUsed       = volumeDesc("kubelet_volume_stats_used_bytes", "Number of used bytes in the volume.")
	volumeInodes     = volumeDesc("kubelet_volume_stats_inodes", "Maximum number of inodes in the volume.")
	volumeInodesFree = volumeDesc("kubelet_volume_stats_inodes_free", "Number of free inodes in the volume.")
	volumeInodesUsed = volumeDesc("kubelet_volume_stats_inodes_used", "Number of used inodes in the volume.")
	logsUsed         = prometheus.NewDesc("kubelet_container_log_filesystem_used_bytes", "Bytes used by the container's logs on the filesystem.",
		[]string{"uid", "namespace", "pod", "container"}, nil)
)

func volumeDesc(name, help string) *prometheus.Desc {
	return prometheus.NewDesc(name, help, []string{"namespace", "persistentvolumeclaim"}, nil)
}

// collectStorage collects the usage of claims and container logs. A claim that several pods share is reported once.
func (c *storageCache) collectStorage(ctx context.Context, ch chan<- prometheus.Metric) {
	gauge := func(desc *prometheus.Desc, value uint64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, float64(value), labels...)
	}
	seen := map[stats.PVCReference]bool{}
	for uid, p := range c.storage(ctx) {
		for container, usage := range p.GetLogs() {
			gauge(logsUsed, usage.GetUsedBytes(), string(uid), p.pod.Namespace, p.pod.Name, container)
		}
		for _, v := range p.volumes() {
			if v.PVCRef == nil || seen[*v.PVCRef] {
				continue
			}
			seen[*v.PVCRef] = true
			for desc, value := range map[*prometheus.Desc]*uint64{
				volumeCapacity: v.CapacityBytes, volumeAvailable: v.AvailableBytes, volumeUsed: v.UsedBytes,
				volumeInodes: v.Inodes, volumeInodesFree: v.InodesFree, volumeInodesUsed: v.InodesUsed,
			} {
				gauge(desc, *value, v.PVCRef.Namespace, v.PVCRef.Name)
			}
		}
	}
}

// volumes returns the measured volumes in the order of the pod spec.
func (p *podStorage) volumes() []stats.VolumeStats {
	var out []stats.VolumeStats
	for i := range p.pod.Spec.Volumes {
		v := &p.pod.Spec.Volumes[i]
		usage := p.GetVolumes()[v.Name]
		if usage == nil {
			continue
		}
		volume := stats.VolumeStats{Name: v.Name, FsStats: *p.fsStats(usage)}
		if claim := podvolume.ClaimName(p.pod, v); claim != "" {
			volume.PVCRef = &stats.PVCReference{Namespace: p.pod.Namespace, Name: claim}
		}
		out = append(out, volume)
	}
	return out
}

func (p *podStorage) fsStats(u *statspb.Usage) *stats.FsStats {
	if u == nil {
		return nil
	}
	return &stats.FsStats{
		Time:           metav1.NewTime(p.at),
		CapacityBytes:  new(u.GetCapacityBytes()),
		AvailableBytes: new(u.GetAvailableBytes()),
		UsedBytes:      new(u.GetUsedBytes()),
		Inodes:         new(u.GetInodes()),
		InodesFree:     new(u.GetInodesFree()),
		InodesUsed:     new(u.GetInodesUsed()),
	}
}

// describe adds the volumes, logs and ephemeral storage to a pod's stats. As with the kubelet, ephemeral storage is the sum of
// writable layers, logs, the hosts file, and the emptyDir and ConfigMap volumes on disk.
func (p *podStorage) describe(out *stats.PodStats, nodeFS *host.Filesystem) {
	out.VolumeStats = p.volumes()
	bytes, inodes := p.GetOther().GetUsedBytes(), p.GetOther().GetInodesUsed()
	add := func(fs *stats.FsStats) {
		if fs != nil {
			bytes += ptr.Deref(fs.UsedBytes, 0)
			inodes += ptr.Deref(fs.InodesUsed, 0)
		}
	}
	for i := range out.Containers {
		c := &out.Containers[i]
		c.Logs = p.fsStats(p.GetLogs()[c.Name])
		add(c.Logs)
		add(c.Rootfs)
	}
	for _, v := range p.pod.Spec.Volumes {
		if v.ConfigMap != nil || v.EmptyDir != nil && v.EmptyDir.Medium == v1.StorageMediumDefault {
			add(p.fsStats(p.GetVolumes()[v.Name]))
		}
	}
	at := metav1.NewTime(p.at)
	if out.EphemeralStorage = fsStats(nodeFS, at); out.EphemeralStorage == nil {
		out.EphemeralStorage = &stats.FsStats{Time: at}
	}
	out.EphemeralStorage.UsedBytes, out.EphemeralStorage.InodesUsed = &bytes, &inodes
}
