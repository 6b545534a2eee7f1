// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/klog/v2"

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/fit"
	"github.com/tombolo-dev/tombolo/internal/feature/pool/drain"
	"github.com/tombolo-dev/tombolo/internal/util/nodelabel"
)

const (
	// trustTime is how long a node template learned from a single Node may reject a pod that fits the configured template. After that, one
	// machine is created as a test, because that Node may have misreported, or the cloud may now create other machines.
	trustTime = time.Hour
	// maxSampleEntries limits the labels, taints and resources that a Node can add to the state.
	maxSampleEntries = 500
	// unknownValue is the template's value for a label on which the Nodes disagree, such as the zone. It counts as a topology domain, and
	// equals no value in a selector.
	unknownValue = "(unknown)"
)

// transientTaints are the prefixes of the taints that describe a passing condition of one node.
var transientTaints = []string{
	"node.kubernetes.io/", "node.cloudprovider.kubernetes.io/", "karpenter.sh/",
	taintToBeDeleted, "DeletionCandidateOfClusterAutoscaler",
	"startup-taint.cluster-autoscaler.kubernetes.io/", "status-taint.cluster-autoscaler.kubernetes.io/",
	"ignore-taint.cluster-autoscaler.kubernetes.io/",
}

// learned is the node template as derived from the pool's real Nodes. It is stored, so that it survives scaling to zero.
type learned struct {
	// Values is the hash of the configured node template, and Since is when that last changed. Machines created earlier are not learned from.
	Values string    `json:"values"`
	Since  time.Time `json:"since,omitzero"`
	// Template is the learned node template, or nil until a machine has been Ready. Confirmed is when a new machine, or
	// several running ones, last confirmed it.
	Template  *Template `json:"template,omitempty"`
	Confirmed time.Time `json:"confirmed,omitzero"`
}

func (t Template) hash() string {
	text, _ := json.Marshal(t) // marshaling a Template never fails, and is deterministic
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:8])
}

// templateLearner corrects the configured template with what the machines' Nodes show.
type templateLearner struct {
	configured Template
	// daemons holds one pod per DaemonSet, with the admission defaults applied.
	daemons []*v1.Pod
	now     time.Time
}

// learn updates the learned node template l from the machines' current Nodes. settling names the machines that have just finished starting.
func (t templateLearner) learn(l learned, machines []*poolMachine, settling map[string]bool) learned {
	if values := t.configured.hash(); l.Values != values {
		l = learned{Values: values, Since: t.now}
	}
	var samples []Template
	for _, m := range machines {
		if !m.view.serves() || m.Ready.IsZero() || m.Created.Before(l.Since) {
			continue
		}
		if !m.Settled && l.Template != nil { // agents may still be adding labels and resources
			continue
		}
		s := t.sample(m.view)
		// A taint is learned only from a node that has just started. One that appears later is assumed to come from an administrator.
		s.Taints = slices.DeleteFunc(s.Taints, func(taint v1.Taint) bool {
			return !settling[m.name] && (l.Template == nil || !slices.Contains(l.Template.Taints, taint))
		})
		if len(s.Labels)+len(s.Taints)+len(s.Allocatable) <= maxSampleEntries {
			samples = append(samples, s)
			l.Confirmed = latest(l.Confirmed, m.Ready)
		}
	}
	if len(samples) > 0 {
		l.Template = new(t.configured.corrected(samples))
	}
	if len(samples) > 1 {
		l.Confirmed = latest(l.Confirmed, t.now.Truncate(trustTime/4)) // rounding the time saves ConfigMap updates
	}
	return l
}

func latest(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// sample returns a machine's Node as a template.
func (t templateLearner) sample(view member) Template {
	s := Template{Labels: map[string]string{}, Allocatable: v1.ResourceList{}}
	for key, value := range view.node.Labels {
		s.Labels[key] = strings.ReplaceAll(value, view.node.Name, namePlaceholder)
	}
	delete(s.Labels, nodelabel.PodsCannotStart)
	for _, taint := range view.node.Spec.Taints {
		if isTypical(taint, view.pods) {
			taint.TimeAdded = nil
			s.Taints = append(s.Taints, taint)
		}
	}
	// A configured resource that the node lacks may yet come from a device plugin.
	maps.Copy(s.Allocatable, t.configured.Allocatable)
	for name, quantity := range view.node.Status.Allocatable {
		if !quantity.IsZero() {
			s.Allocatable[name] = quantity
		}
	}
	for _, pod := range view.pods {
		for name, quantity := range unforeseenRequests(pod, t.daemons) {
			if left, ok := s.Allocatable[name]; ok && quantity.Sign() > 0 {
				left = left.DeepCopy()
				left.Sub(quantity)
				s.Allocatable[name] = left
			}
		}
	}
	return s
}

// isTypical reports whether a taint can be expected on every new node. A taint that a workload on the node does not
// tolerate was added later, and is not.
func isTypical(taint v1.Taint, pods []*v1.Pod) bool {
	transient := slices.ContainsFunc(transientTaints, func(prefix string) bool { return strings.HasPrefix(taint.Key, prefix) })
	return !transient && taint.Effect != v1.TaintEffectPreferNoSchedule && !slices.ContainsFunc(pods, func(pod *v1.Pod) bool {
		return drain.IsWorkload(pod) && !corev1helpers.TolerationsTolerateTaint(klog.Logger{}, pod.Spec.Tolerations, &taint, true)
	})
}

// unforeseenRequests returns what a pod takes on every node beyond the DaemonSets' templates: all requests of a static pod or of
// another controller's agent, and what a webhook has added to a DaemonSet's pod.
func unforeseenRequests(pod *v1.Pod, daemons []*v1.Pod) v1.ResourceList {
	if drain.IsWorkload(pod) || pod.DeletionTimestamp != nil {
		return nil
	}
	if owner := metav1.GetControllerOfNoCopy(pod); owner == nil || owner.Kind != "DaemonSet" {
		return fit.Requests(pod)
	}
	i := slices.IndexFunc(daemons, func(daemon *v1.Pod) bool { return metav1.IsControlledBy(pod, daemon) })
	if i < 0 {
		return nil
	}
	requests, foreseen := fit.Requests(pod), fit.Requests(daemons[i])
	for name, quantity := range requests {
		quantity = quantity.DeepCopy()
		quantity.Sub(foreseen[name])
		requests[name] = quantity
	}
	return requests
}

// corrected returns the configured template with the majority's labels and taints and the median resources, so that one odd or lying host
// among several changes nothing. The configured template breaks ties, and its own labels and taints always stay.
func (t Template) corrected(samples []Template) Template {
	if len(samples)%2 == 0 {
		samples = append(samples, Template{Labels: t.labels(), Allocatable: t.Allocatable})
	}
	labels, taints := map[string]map[string]int{}, map[v1.Taint]int{}
	quantities := map[v1.ResourceName][]resource.Quantity{}
	for _, s := range samples {
		for key, value := range s.Labels {
			if labels[key] == nil {
				labels[key] = map[string]int{}
			}
			labels[key][value]++
		}
		for _, taint := range s.Taints {
			taints[taint]++
		}
		for name, quantity := range s.Allocatable {
			quantities[name] = append(quantities[name], quantity)
		}
	}
	half := len(samples) / 2
	result := Template{Labels: map[string]string{}, Taints: slices.Clone(t.Taints), Allocatable: v1.ResourceList{}}
	for key, votes := range labels {
		if value, ok := majority(votes, half); ok {
			result.Labels[key] = value
		}
	}
	maps.Copy(result.Labels, t.Labels)
	for taint, votes := range taints {
		if votes > half && !slices.Contains(result.Taints, taint) {
			result.Taints = append(result.Taints, taint)
		}
	}
	slices.SortFunc(result.Taints, func(a, b v1.Taint) int { return strings.Compare(a.ToString(), b.ToString()) })
	for name, list := range quantities {
		if len(list) > half {
			slices.SortFunc(list, func(a, b resource.Quantity) int { return b.Cmp(a) })
			result.Allocatable[name] = list[half]
		}
	}
	return result
}

// majority returns the value of a label with more than half votes, or unknownValue. It reports whether most nodes have the label at all.
func majority(votes map[string]int, half int) (value string, present bool) {
	total := 0
	for value, n := range votes {
		if n > half {
			return value, true
		}
		total += n
	}
	return unknownValue, total > half
}
