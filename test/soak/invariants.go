// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/soak/journal"
)

// evictionLag is how long after a full disk a pod may still be evicted: the node acts on the host's last stats, one pod at a time.
const evictionLag = time.Minute

// checkTransition checks two successive versions of a pod.
func checkTransition(before, after *v1.Pod) (found []violation) {
	if after.Spec.NodeName == nodes.Worker {
		return nil
	}
	if isTerminal(before) && after.Status.Phase != before.Status.Phase {
		found = append(found, violated(checkStatus, "pod %s went from %s to %s", after.Name, before.Status.Phase, after.Status.Phase))
	}
	if len(before.Status.ContainerStatuses) == 0 || len(after.Status.ContainerStatuses) == 0 {
		return found
	}
	was, is := before.Status.ContainerStatuses[0], after.Status.ContainerStatuses[0]
	if is.RestartCount < was.RestartCount {
		found = append(found, violated(checkStatus, "the restart count of %s fell from %d to %d", after.Name, was.RestartCount, is.RestartCount))
	}
	known := was.State.Terminated
	for _, end := range []*v1.ContainerStateTerminated{is.State.Terminated, is.LastTerminationState.Terminated} {
		if known != nil && end != nil && known.ContainerID != "" && end.ContainerID == known.ContainerID && end.ExitCode != known.ExitCode {
			found = append(found, violated(checkStatus, "the exit code of %s changed from %d to %d", after.Name, known.ExitCode, end.ExitCode))
		}
	}
	return found
}

// A container is the journal's record of one container. A zero time means "never".
type container struct {
	id                  string
	start, term, exited time.Time
	preStops            []time.Time
}

// checkJournal checks the containers' own records against the API's records of their pods. disrupted is keyed by node name.
func checkJournal(events []journal.Event, pods map[string]podRecord, disrupted map[string]disruptions) (found []violation) {
	containers := map[string][]*container{} // by pod UID, oldest first
	for _, e := range events {
		i := slices.IndexFunc(containers[e.UID], func(c *container) bool { return c.id == e.Container })
		if i < 0 {
			i, containers[e.UID] = len(containers[e.UID]), append(containers[e.UID], &container{id: e.Container})
		}
		switch c := containers[e.UID][i]; e.Kind {
		case journal.Start:
			c.start = e.Time
		case journal.PreStop:
			c.preStops = append(c.preStops, e.Time)
		case journal.Term:
			c.term = e.Time
		case journal.Exit:
			c.exited = e.Time
		case journal.Overlap:
			found = append(found, violated(checkOverlap, "pod %s started a second container at %s", e.Pod, timestamp(e.Time)))
		case journal.Corrupt:
			found = append(found, violated(checkStreams, "pod %s received wrong bytes from %s", e.Pod, e.Subject))
		}
	}
	for uid, record := range pods {
		if node := record.pod.Spec.NodeName; node != nodes.Worker {
			found = append(found, checkContainers(containers[uid], record, disrupted[node])...)
		}
	}
	return found
}

// checkContainers checks the successive containers of one pod.
func checkContainers(containers []*container, record podRecord, disrupted disruptions) (found []violation) {
	name := record.pod.Name
	for i, c := range containers {
		if !record.ended.IsZero() && c.start.After(record.ended) {
			found = append(found, violated(checkDeletion, "pod %s started at %s, after it was gone or terminal", name, timestamp(c.start)))
		}
		if len(c.preStops) > 1 {
			found = append(found, violated(checkPreStop, "pod %s ran its hook %d times", name, len(c.preStops)))
		}
		// The container was gone at the latest when its successor started or its pod ended.
		gone := record.ended
		if i+1 < len(containers) {
			gone = containers[i+1].start
		}
		// An eviction is a recorded decision, and has no time for a hook.
		if !isSteady(record.pod) && overlaps(disrupted.fullDisks, cmp.Or(c.term, c.start).Add(-evictionLag), cmp.Or(c.term, gone)) {
			continue
		}
		found = append(found, checkStopOf(c, record)...)
		if i+1 < len(containers) && record.pod.Spec.RestartPolicy == v1.RestartPolicyNever {
			found = append(found, violated(checkStatus, "pod %s has the restart policy Never, and started again at %s", name, timestamp(gone)))
		}
		killed := gone.After(c.start) && c.exited.IsZero() && c.term.IsZero()
		if killed && isHealthy(record.pod) && !overlaps(disrupted.powerLosses, c.start, gone) {
			found = append(found, violated(checkStop, "the container of %s was killed without SIGTERM before %s", name, timestamp(gone)))
		}
	}
	return found
}

// checkStopOf checks the cause and the hook of a container's SIGTERM.
func checkStopOf(c *container, record podRecord) (found []violation) {
	if c.term.IsZero() {
		return nil
	}
	name, at := record.pod.Name, timestamp(c.term)
	if isHealthy(record.pod) && (record.deletionRequested.IsZero() || c.term.Before(record.deletionRequested)) {
		found = append(found, violated(checkStop, "pod %s received SIGTERM at %s without a deletion", name, at))
	}
	if len(c.preStops) == 0 || c.preStops[0].After(c.term) {
		found = append(found, violated(checkPreStop, "pod %s received SIGTERM at %s without its hook", name, at))
	}
	return found
}

// isHealthy is false for the pod with the hanging postStart hook. A fault may fail that hook, which stops the container.
func isHealthy(pod *v1.Pod) bool { return pod.Name != appHanging }

func overlaps(periods []period, from, to time.Time) bool {
	return slices.ContainsFunc(periods, func(p period) bool { return p.from.Before(to) && p.to.After(from) })
}

// checkReleases checks invariant I20 for the shop's pods, and counts those that ran on while their replacement's image was missing. Only
// a full disk may end a wait.
func checkReleases(
	events []journal.Event, pods map[string]podRecord, shop shopRecord, disrupted map[string]disruptions,
) (waited int, found []violation) {
	for uid, record := range pods {
		pod, deleted := record.pod, record.deletionRequested
		next := slices.Index(shop.images, pod.Spec.Containers[0].Image) + 1
		stopped := firstStop(events, uid)
		if pod.Labels[labelApp] != appShop || next == len(shop.images) || stopped.IsZero() {
			continue
		}
		// An eviction precedes the deletion.
		since := slices.MinFunc([]time.Time{cmp.Or(deleted, stopped), stopped}, time.Time.Compare)
		if overlaps(disrupted[pod.Spec.NodeName].fullDisks, since.Add(-evictionLag), stopped) {
			continue
		}
		image := shop.images[next]
		switch missing := shop.lastMissing[imageOnNode{image, pod.Spec.NodeName}]; {
		case missing.After(stopped):
			found = append(found, violated(checkRelease, "pod %s began to stop at %s, and %s lacked %s at %s",
				pod.Name, timestamp(stopped), pod.Spec.NodeName, image, timestamp(missing)))
		case missing.After(since):
			waited++
		}
	}
	return waited, found
}

// firstStop returns the time of a pod's first preStop hook or SIGTERM, or zero.
func firstStop(events []journal.Event, uid string) time.Time {
	for _, e := range events {
		if e.UID == uid && (e.Kind == journal.PreStop || e.Kind == journal.Term) {
			return e.Time
		}
	}
	return time.Time{}
}

// checkKeys compares the database's keys with the writes that it has acknowledged.
func checkKeys(events []journal.Event, since time.Time, keys []string) []violation {
	slices.Sort(keys)
	var lost []journal.Event
	for _, e := range events {
		if e.Kind != journal.Written || e.Time.Before(since) {
			continue
		}
		if _, stored := slices.BinarySearch(keys, e.Subject); !stored {
			lost = append(lost, e)
		}
	}
	if len(lost) == 0 {
		return nil
	}
	return []violation{violated(checkWrites, "%d keys are missing, first %s of %s", len(lost), lost[0].Subject, timestamp(lost[0].Time))}
}
