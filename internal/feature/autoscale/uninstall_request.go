// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	// annotationUninstall holds an uninstallRequest. It is on the ConfigMap with the autoscaler's state, so a decision that has missed the
	// request gets a write conflict, and creates no machine.
	annotationUninstall = "tombolo.dev/uninstall"
	uninstallVersion    = "1"
	// maxBlockers limits how many machines are named as blocking an uninstall, to keep the annotation and the error message short.
	maxBlockers = 20
)

// uninstallRequest makes the autoscaler create no machine and delete those without pods. It expires, so that the pool scales again
// even if its author is killed.
type uninstallRequest struct {
	Version string    `json:"version"`
	Expires time.Time `json:"expires"`
	// Job names the hook's Job in the ConfigMap's namespace. It is empty if the request comes from no Job.
	Job string `json:"job,omitempty"`
	// Response is nil until the autoscaler has acted on the uninstall request.
	Response *uninstallResponse `json:"response,omitempty"`
}

type uninstallResponse struct {
	// Blockers explains, for some of the machines that are in use, why they stay.
	Blockers []string `json:"blockers,omitempty"`
	// Removable counts the machines that are not in use, and whose deletion has not begun.
	Removable int `json:"removable,omitempty"`
	// Deleted names the machines that need the autoscaler no longer, although a cloud may list them for minutes while they terminate.
	Deleted []string `json:"deleted,omitempty"`
}

// uninstallRequestOf returns the request on the state's ConfigMap, or nil unless it is readable and valid at now.
func uninstallRequestOf(object *v1.ConfigMap, now time.Time) *uninstallRequest {
	var r uninstallRequest
	if json.Unmarshal([]byte(object.Annotations[annotationUninstall]), &r) != nil || r.Version != uninstallVersion || !now.Before(r.Expires) {
		return nil
	}
	return &r
}

// annotate puts the request on object, and reports whether that changed it.
func (r uninstallRequest) annotate(object *v1.ConfigMap) bool {
	text, _ := json.Marshal(r) // Marshal fails only for a time whose year is out of range
	changed := object.Annotations[annotationUninstall] != string(text)
	metav1.SetMetaDataAnnotation(&object.ObjectMeta, annotationUninstall, string(text))
	return changed
}

// decideOn makes a scaling decision, and honors an uninstall request on the ConfigMap object. It puts the response in the object's
// annotation, and reports whether that has changed and must be stored.
func decideOn(object *v1.ConfigMap, policy Policy, o observation) (p plan, responded bool) {
	request := uninstallRequestOf(object, o.now)
	if request == nil {
		return decide(policy, o), false
	}
	p = decideUninstall(policy, o)
	why := "its Helm release is being uninstalled"
	if request.Job != "" {
		why += fmt.Sprintf(" by the Job %s/%s; see kubectl tombolo status", object.Namespace, request.Job)
	}
	for _, pod := range o.pending {
		p.reject(policy.Pool, pod, why)
	}
	if request.Response == nil && o.listed != nil {
		p.notices = slices.Insert(p.notices, 0, notice{v1.EventTypeNormal, "Uninstalling", "Deleting the machines without pods, because the Helm release is being uninstalled"})
	}
	response := respondToUninstall(p, policy.withWorkloads(o.members, o.now))
	response.Deleted = deletedMachines(p, o, request.Response)
	request.Response = response
	return p, request.annotate(object)
}

// decideUninstall makes a scaling decision with the pool's size limits, IdleTime and JoinTimeout at zero. Deletion protections still apply.
func decideUninstall(policy Policy, o observation) plan {
	policy.Min, policy.Max, policy.IdleTime, policy.JoinTimeout = 0, 0, 0, 0
	// Consolidation is off: with the minimum size and the Pending pods ignored, it would evict pods that should stay.
	policy.ConsolidateAfter = 0
	o.pending = nil
	p := decide(policy, o)
	// A boot that the uninstall interrupts is not a failure. It must neither raise an alert nor, if the uninstall is
	// aborted, cause a backoff.
	p.joinFailures, p.state.Create = 0, o.state.Create
	return p
}

func respondToUninstall(p plan, members map[string]member) *uninstallResponse {
	response, next := &uninstallResponse{}, p.state
	for _, name := range slices.Sorted(maps.Keys(next.Machines)) {
		why := members[name].uninstallBlocker()
		stranded := p.stranded[name] == strandedUnverified || p.stranded[name] == strandedOutdated
		if why == "" && (stranded || next.Pause.Cause != "" || next.Machines[name].protected()) {
			why = "is kept, because " + next.Machines[name].Reason
		}
		switch {
		case next.Machines[name].Phase == deleting:
		case why == "":
			response.Removable++
		case len(response.Blockers) < maxBlockers:
			response.Blockers = append(response.Blockers, fmt.Sprintf("machine %s (node %s) %s", name, cmp.Or(members[name].nodeName, "unknown"), why))
		}
	}
	return response
}

// deletedMachines returns the machines that are certainly deleted: the driver's delete succeeded when no delayed creation could still
// produce them. previous is the last response, or nil.
func deletedMachines(p plan, o observation, previous *uninstallResponse) (names []string) {
	for _, name := range slices.Sorted(maps.Keys(p.state.Machines)) {
		m := p.state.Machines[name]
		final := o.results[name] == deleted && o.state.Machines[name].Appears.IsZero()
		reported := previous != nil && slices.Contains(previous.Deleted, name)
		if m.Phase == deleting && !m.Unlisted && (final || reported) {
			names = append(names, name)
		}
	}
	return names
}

// uninstallBlocker returns a message about the pods that keep a machine from being deleted in an uninstall, or "". It ignores terminating
// pods, for which the uninstall waits.
func (m member) uninstallBlocker() string {
	var pods []string
	for _, pod := range reschedulablePods(m) {
		pods = append(pods, podName(pod))
	}
	switch {
	case len(pods) > 1:
		return fmt.Sprintf("runs %d pods, such as %s", len(pods), slices.Min(pods))
	case len(pods) == 1:
		return "runs the pod " + pods[0]
	}
	return ""
}
