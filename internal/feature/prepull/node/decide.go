// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/go-logr/logr"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/feature/prepull"
	"github.com/tombolo-dev/tombolo/internal/util/conditions"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// The reasons of a condition that is False.
const (
	reasonImagesPresent = "ImagesPresent"
	reasonInterrupted   = "Interrupted"
	reasonNoRelease     = "NoRelease"
)

// conditionTaintPrefix starts the keys of the taints that follow the Node's conditions, which an outage of the link sets.
const conditionTaintPrefix = "node.kubernetes.io/"

// minGracePeriod is the shortest grace period, in seconds, that kubectl delete --now can shorten, and so end a wait.
const minGracePeriod = 2

// ending is why a pod does not wait, or waits no longer. The reason prepull.ReasonCannotWait is recorded as a Warning.
type ending struct{ reason, message string }

func noRelease(format string, args ...any) *ending {
	return &ending{reasonNoRelease, fmt.Sprintf(format, args...)}
}

func cannotWait(format string, args ...any) *ending {
	return &ending{prepull.ReasonCannotWait, fmt.Sprintf(format, args...)}
}

// mayWait reports whether a deleted pod needs a waiter. A wait that is on record always does, to record its end.
func mayWait(pod *v1.Pod) bool {
	return prepull.Waiting(pod) || pod.Status.Phase == v1.PodRunning && interruption(pod) == nil
}

// interruption returns what the pod's own fields have against a wait, or nil.
func interruption(pod *v1.Pod) *ending {
	disrupted := conditions.PodIs(pod, v1.DisruptionTarget)
	own := ptr.Deref(pod.Spec.TerminationGracePeriodSeconds, v1.DefaultTerminationGracePeriodSeconds)
	requested := ptr.Deref(pod.DeletionGracePeriodSeconds, own)
	switch {
	case prepull.Condition(pod).Status == v1.ConditionFalse: // a write that seemed to fail
		return &ending{reasonInterrupted, "its wait has ended"}
	case !prepull.Requested(pod):
		return &ending{reasonInterrupted, "the pod lacks the annotation " + prepull.Annotation}
	case disrupted:
		return &ending{reasonInterrupted, "the pod is the target of a disruption"}
	case podrules.Terminal(pod.Status.Phase):
		return &ending{reasonInterrupted, "the pod has stopped"}
	case own < minGracePeriod:
		return &ending{reasonInterrupted, "its grace period is too short"}
	case requested < own:
		return &ending{reasonInterrupted, "the grace period was shortened"}
	}
	return nil
}

// release is what a pod's controller replaces it with.
type release struct {
	// controller is its kind and name.
	controller string
	// next is the replacement's template, and own that of the pod's revision, or nil if that revision is gone.
	next, own *v1.PodTemplateSpec
	// pullSecrets are the replacement's. They are unknown if they come from a ServiceAccount that the node may not get.
	pullSecrets      []v1.LocalObjectReference
	pullSecretsKnown bool
}

// decide returns the containers whose images a pod waits for, or why it does not wait. It is pure.
func decide(pod *v1.Pod, node *v1.Node, r release) ([]v1.Container, *ending) {
	if r.own != nil && equality.Semantic.DeepEqual(r.own, r.next) {
		return nil, noRelease("the template of %s is that of the pod", r.controller)
	}
	if why := whyMisplaced(pod, node, r); why != "" {
		return nil, noRelease("the template of %s %s", r.controller, why)
	}
	if r.own != nil {
		if container, differs := rewrittenImage(pod, &r.own.Spec); differs {
			return nil, cannotWait("the image of %s differs from that in the pod's revision of %s, so the replacement's images are unknown; "+
				"if a webhook rewrites images, put the rewritten names into the template", container, r.controller)
		}
	}
	if why := whyOtherCredentials(pod, r); why != "" {
		return nil, cannotWait("%s", why)
	}
	pulled := slices.DeleteFunc(imageUsers(&r.next.Spec), func(c v1.Container) bool { return c.ImagePullPolicy == v1.PullNever })
	return pulled, nil
}

// whyOtherCredentials returns why the pod's pull secrets may not suffice for the replacement's images, or "".
func whyOtherCredentials(pod *v1.Pod, r release) string {
	account := accountOf(&r.next.Spec)
	inheritsLikePod := account == accountOf(&pod.Spec) && (r.own == nil || len(r.own.Spec.ImagePullSecrets) == 0)
	if !r.pullSecretsKnown && !inheritsLikePod {
		return fmt.Sprintf("the node may not get the ServiceAccount %q, which has the replacement's pull secrets; %s", account, grantPermissions)
	}
	for _, secret := range r.pullSecrets {
		if secret.Name != "" && !slices.Contains(pod.Spec.ImagePullSecrets, secret) {
			return fmt.Sprintf("the node may not read the pull secret %q before a pod names it; "+
				"add a pull secret in one rollout, and change the image in the next", secret.Name)
		}
	}
	return ""
}

func accountOf(spec *v1.PodSpec) string { return cmp.Or(spec.ServiceAccountName, "default") }

// whyMisplaced returns why the replacement cannot run on the Node, or "".
func whyMisplaced(pod *v1.Pod, node *v1.Node, r release) string {
	spec := &r.next.Spec
	// The scheduler also treats an error as no match.
	selects, _ := nodeaffinity.NewRequiredNodeAffinity(spec.NodeSelector, spec.Affinity).Match(node)
	if !selects || spec.NodeName != "" && spec.NodeName != node.Name {
		return "does not select this Node"
	}
	tolerations := slices.Concat(spec.Tolerations, addedTolerations(pod, r.own))
	repels := func(taint *v1.Taint) bool {
		return taint.Effect != v1.TaintEffectPreferNoSchedule && !strings.HasPrefix(taint.Key, conditionTaintPrefix)
	}
	if taint, found := corev1.FindMatchingUntoleratedTaint(logr.Discard(), node.Spec.Taints, tolerations, repels, true); found {
		return "does not tolerate the taint " + taint.ToString()
	}
	return ""
}

// addedTolerations returns those that the pod got from its controller or from admission, as its replacement will.
func addedTolerations(pod *v1.Pod, own *v1.PodTemplateSpec) []v1.Toleration {
	return slices.DeleteFunc(slices.Clone(pod.Spec.Tolerations), func(t v1.Toleration) bool {
		return own != nil && slices.ContainsFunc(own.Spec.Tolerations, func(o v1.Toleration) bool { return o.MatchToleration(&t) })
	})
}

// rewrittenImage returns a container whose image differs from that in the pod's revision. It ignores injected containers.
func rewrittenImage(pod *v1.Pod, own *v1.PodSpec) (name string, found bool) {
	actual := imageUsers(&pod.Spec)
	for _, c := range imageUsers(own) {
		if slices.ContainsFunc(actual, func(a v1.Container) bool { return a.Name == c.Name && a.Image != c.Image }) {
			return c.Name, true
		}
	}
	return "", false
}

// imageUsers returns the name, the image and the pull policy of each container and each image volume.
func imageUsers(spec *v1.PodSpec) (users []v1.Container) {
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		users = append(users, v1.Container{Name: c.Name, Image: c.Image, ImagePullPolicy: c.ImagePullPolicy})
	}
	for _, volume := range spec.Volumes {
		if source := volume.Image; source != nil {
			users = append(users, v1.Container{Name: "volume " + volume.Name, Image: source.Reference, ImagePullPolicy: source.PullPolicy})
		}
	}
	return slices.DeleteFunc(users, func(c v1.Container) bool { return c.Image == "" }) // admission fills in such an image
}
