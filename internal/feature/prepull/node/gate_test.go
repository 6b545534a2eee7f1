// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"errors"
	"slices"
	"testing"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/fake"
	k8stesting "k8s.io/client-go/testing"

	"github.com/tombolo-dev/tombolo/internal/feature/prepull"
)

const moment = 2 * checkPeriod

func (r *rig) wantSteps(want ...string) {
	r.Helper()
	if got := read(r, &r.steps); !slices.Equal(got, want) {
		r.Errorf("the steps are %q, want %q", got, want)
	}
}

func TestPodRunsUntilTheNewImageHasArrived(t *testing.T) {
	inRig(t, func(r *rig) {
		r.release(templateWith(newImage))
		r.wantAfter(downloadTime-time.Second, false)
		r.wantEvents(`Normal WaitingForImages The pod keeps running until the host has the image "shop:2"`, "delete pod --now")
		r.wantAfter(time.Second, true)
		r.wantEvents("Normal WaitForImagesEnded")
		r.wantSteps("True", "False", "checkpoint", "deletion")
		if left := time.Until(read(r, &r.seen).DeletionTimestamp.Time); left < gracePeriod {
			r.Errorf("the pod has %s to terminate, want %s", left, gracePeriod)
		}
		if !slices.Contains(read(r, &r.spared), "id-"+newImage) {
			r.Error("the host does not spare the new image")
		}
	})
}

func TestPodDoesNotWaitForImagesThatAreOnTheHost(t *testing.T) {
	for name, edit := range map[string]func(*v1.Container){
		"the template is unchanged":  func(*v1.Container) {},
		"only a setting has changed": func(c *v1.Container) { c.Args = []string{"--new"} },
		"the policy is Never":        func(c *v1.Container) { c.Image, c.ImagePullPolicy = newImage, v1.PullNever },
	} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(r *rig) {
				template := templateWith(oldImage)
				edit(&template.Spec.Containers[0])
				r.release(template)
				r.wantAfter(moment, true)
				r.wantSteps("False", "checkpoint", "deletion")
				if events := r.events(); events != "" {
					r.Errorf("the pod has events:\n%s", events)
				}
			})
		})
	}
}

func TestPodWaitsForATagThatMayHaveMoved(t *testing.T) {
	inRig(t, func(r *rig) {
		template := templateWith(oldImage)
		template.Spec.Containers[0].ImagePullPolicy = v1.PullAlways
		r.release(template)
		r.wantAfter(downloadTime-time.Second, false)
		r.wantAfter(moment, true)
	})
}

func TestGateLeavesAloneAPodThatCannotWait(t *testing.T) {
	for name, edit := range map[string]func(*v1.Pod){
		"it has no annotation": func(pod *v1.Pod) { pod.Annotations = nil },
		"it is Pending":        func(pod *v1.Pod) { pod.Status.Phase = v1.PodPending },
		"it is evicted":        disrupt,
		// kubectl delete --now could not shorten it.
		"its grace period is 1 s": func(pod *v1.Pod) { pod.Spec.TerminationGracePeriodSeconds = new(int64(1)) },
	} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(r *rig) {
				r.editPod(edit)
				r.release(templateWith(newImage))
				r.wantAfter(0, true)
				r.editPod(func(pod *v1.Pod) { pod.Status.Phase = v1.PodRunning })
				r.wantAfter(moment, true)
				r.wantSteps("deletion")
				if read(r, &r.seen) != read(r, &r.pod) || slices.ContainsFunc(r.api.Actions(), func(a k8stesting.Action) bool { return a.GetVerb() == "get" }) {
					r.Errorf("the gate has changed the pod, or read its controller: %v", r.api.Actions())
				}
			})
		})
	}
}

func disrupt(pod *v1.Pod) {
	pod.Status.Conditions = append(pod.Status.Conditions, v1.PodCondition{Type: v1.DisruptionTarget, Status: v1.ConditionTrue})
}

func TestWaitEndsEarly(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*rig)
		within time.Duration
		event  string
	}{
		"a disruption": {func(r *rig) { r.editPod(disrupt) }, moment, "Normal WaitForImagesEnded"},
		"a cordon": {
			func(r *rig) { r.set(func() { r.node = &v1.Node{Spec: v1.NodeSpec{Unschedulable: true}} }) }, moment, "cordoned",
		},
		"a shorter grace period": {
			func(r *rig) { r.editPod(func(pod *v1.Pod) { pod.DeletionGracePeriodSeconds = new(int64(1)) }) }, moment, "shortened",
		},
		"a removed annotation": {func(r *rig) { r.editPod(func(pod *v1.Pod) { pod.Annotations = nil }) }, moment, "lacks the annotation"},
		"an undo":              {func(r *rig) { r.setTemplate(templateWith(oldImage)) }, readPeriod, "is that of the pod"},
		"a deleted controller": {
			func(r *rig) {
				must(r.T, r.api.AppsV1().DaemonSets("app").Delete(r.Context(), "shop", metav1.DeleteOptions{}))
			}, readPeriod, "is deleted",
		},
		"a deleted namespace": {
			func(r *rig) {
				must(r.T, r.api.Tracker().Add(&v1.Namespace{Name: "app", DeletionTimestamp: new(metav1.Now())}))
			}, readPeriod, "namespace is being deleted",
		},
		"disk pressure": {
			func(r *rig) { r.set(func() { r.pressure = []v1.NodeConditionType{v1.NodeDiskPressure} }) }, moment, "Warning CannotWaitForImages",
		},
		"a full disk": {
			func(r *rig) { r.set(func() { r.pullErr = errors.New("write: no space left on device") }) }, downloadTime, "Warning CannotWaitForImages",
		},
		"a lost permission": {
			func(r *rig) { r.set(func() { r.accountErrs = forbiddenButVersion }) }, readPeriod, "Warning CannotWaitForImages",
		},
		"an expired token": {
			func(r *rig) { r.set(func() { r.accountErrs = map[string]error{"*": errUnauthorized} }) }, readPeriod,
			"Warning CannotWaitForImages The pod terminates, because the API server rejects",
		},
	} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(r *rig) {
				r.release(templateWith(newImage))
				r.wantAfter(time.Minute, false)
				c.change(r)
				r.wantAfter(c.within, true)
				r.wantEvents(c.event)
				r.wantSteps("True", "False", "checkpoint", "deletion")
			})
		})
	}
}

func TestFailingPullKeepsThePodUntilTheTagIsCorrected(t *testing.T) {
	inRig(t, func(r *rig) {
		r.set(func() { r.pullErr = errors.New("not found") })
		r.release(templateWith("shop:typo"))
		r.wantAfter(time.Hour, false)
		r.set(func() { r.pullErr = nil })
		r.setTemplate(templateWith(newImage))
		r.wantAfter(downloadTime-time.Second, false)
		r.wantEvents("shop:typo", newImage)
		r.wantAfter(readPeriod+moment, true)
	})
}

func TestTemplateThatChangesAtTheEndOfAPullExtendsTheWait(t *testing.T) {
	inRig(t, func(r *rig) {
		r.release(templateWith(newImage))
		r.wantAfter(downloadTime-time.Second, false)
		r.setTemplate(templateWith("shop:3"))
		r.wantAfter(downloadTime, false)
		r.wantAfter(moment, true)
	})
}

func TestOutagesKeepThePodRunning(t *testing.T) {
	for name, down := range map[string]func(*rig) *bool{
		"the link":       func(r *rig) *bool { return &r.linkDown },
		"the API server": func(r *rig) *bool { return &r.apiDown },
	} {
		for when, after := range map[string]time.Duration{"before the release": 0, "during the pull": time.Minute} {
			t.Run(name+" fails "+when, func(t *testing.T) {
				inRig(t, func(r *rig) {
					r.set(func() { *down(r) = after == 0 })
					r.release(templateWith(newImage))
					r.wantAfter(after, false)
					r.set(func() { *down(r) = true })
					r.wantAfter(time.Hour, false)
					r.set(func() { *down(r) = false })
					r.wantAfter(downloadTime+readPeriod, true)
				})
			})
		}
	}
}

func TestUndoDuringAnOutageDoesNotEndTheWaitForTheNextRelease(t *testing.T) {
	inRig(t, func(r *rig) {
		r.set(func() { r.linkDown = true })
		r.release(templateWith(newImage))
		r.wantAfter(time.Minute, false)
		r.setTemplate(templateWith(oldImage))
		r.wantAfter(time.Minute, false)
		r.setTemplate(templateWith("shop:3"))
		r.wantAfter(time.Minute, false)
		r.set(func() { r.linkDown = false })
		r.wantAfter(downloadTime-time.Second, false)
		r.wantAfter(readPeriod, true)
	})
}

func TestStoppedPodOfAHostThatIsOffNeedsNoCheckpoint(t *testing.T) {
	inRig(t, func(r *rig) {
		r.release(templateWith(newImage))
		r.wantAfter(time.Minute, false)
		r.set(func() { r.linkDown = true })
		r.editPod(func(pod *v1.Pod) { pod.Status.Phase = v1.PodFailed })
		r.wantAfter(moment, true)
		r.wantEvents("has stopped")
	})
}

func TestRestartOfTheNodeNeitherEndsAWaitNorTakesBackItsEnd(t *testing.T) {
	inRig(t, func(r *rig) {
		r.release(templateWith(newImage))
		r.wantAfter(time.Minute, false)
		r.stop()
		r.start()
		r.wantAfter(downloadTime-time.Second, false)
		r.wantAfter(time.Second, true)
		deadline := read(r, &r.seen).DeletionTimestamp

		r.stop()
		r.setTemplate(templateWith("shop:3"))
		time.Sleep(5 * time.Second)
		r.start()
		r.wantAfter(0, true)
		if again := read(r, &r.seen).DeletionTimestamp; !again.Equal(deadline) {
			r.Errorf("the deletionTimestamp is %s after the restart, want %s", again, deadline)
		}
		r.wantSteps("True", "False", "checkpoint", "deletion")
	})
}

func TestImageThatTheHostRemovesIsPulledOnceMore(t *testing.T) {
	for losses, event := range map[int]string{1: "are on the host", maxLosses: "cannot hold"} {
		inRig(t, func(r *rig) {
			template := templateWith(newImage)
			template.Spec.Containers = append(template.Spec.Containers, v1.Container{Name: "side", Image: "side:2", ImagePullPolicy: v1.PullAlways})
			r.release(template)
			for range losses { // each round pulls both images, and loses the first one during the second pull
				r.wantAfter(downloadTime+time.Minute, false)
				r.set(func() { r.images[newImage] = false })
				time.Sleep(downloadTime - time.Minute)
			}
			r.wantAfter(2*downloadTime+moment, true)
			r.wantEvents(event)
		})
	}
}

// review sets the response to a SelfSubjectAccessReview.
func review(api *fake.Clientset, allowed bool, err error) {
	api.PrependReactor("create", "selfsubjectaccessreviews", func(k8stesting.Action) (bool, runtime.Object, error) {
		return true, &authorizationv1.SelfSubjectAccessReview{Status: authorizationv1.SubjectAccessReviewStatus{Allowed: allowed}}, err
	})
}

func TestNewPodIsWarnedIfItCannotWait(t *testing.T) {
	for name, c := range map[string]struct {
		value   string
		grace   int64
		allowed bool
		want    string
	}{
		"all is well":                {"true", 30, true, ""},
		"it has opted out":           {"false", 30, false, ""},
		"the node lacks permissions": {"true", 30, false, "set the chart's profile to full"},
		"the value is mistyped":      {"True", 30, true, `is "True", and must be`},
		"it has no grace period":     {"true", 0, true, "terminationGracePeriodSeconds is 0"},
		"its grace period is 1 s":    {"true", 1, true, "terminationGracePeriodSeconds is 1"},
		"its grace period is 2 s":    {"true", 2, true, ""},
	} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(r *rig) {
				r.stop()
				review(r.api, c.allowed, nil)
				review(r.asNode, false, nil)
				r.pod.Status = v1.PodStatus{Phase: v1.PodPending}
				r.pod.Annotations[prepull.Annotation] = c.value
				r.pod.Spec.TerminationGracePeriodSeconds = &c.grace
				r.start()
				if c.want != "" {
					r.wantEvents("Warning CannotWaitForImages", c.want)
				} else if events := r.events(); events != "" {
					r.Errorf("the pod has events:\n%s", events)
				}
			})
		})
	}
}
