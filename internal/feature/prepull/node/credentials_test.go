// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"errors"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
)

func TestRejectedAccountEndsTheWaitUnlessTheNodeMayRead(t *testing.T) {
	for name, c := range map[string]struct {
		account, node map[string]error
		ends          bool
	}{
		"the token has expired":              {map[string]error{"*": errUnauthorized}, forbiddenButVersion, true},
		"the node's user has the permission": {map[string]error{"*": errUnauthorized}, nil, false},
		"a starting API server denies all":   {map[string]error{"*": errForbidden}, map[string]error{"*": errForbidden}, false},
		"it also fails to check the token":   {map[string]error{"*": errUnauthorized}, map[string]error{"*": errForbidden}, false},
	} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(r *rig) {
				r.set(func() { r.accountErrs, r.nodeErrs = c.account, c.node })
				r.release(templateWith(newImage))
				r.wantAfter(moment, c.ends)
				if c.ends {
					r.wantEvents("Warning CannotWaitForImages", "bootstrap token")
				}
				if c.node == nil {
					r.wantAfter(downloadTime, true)
					r.wantEvents("are on the host")
				}
			})
		})
	}
}

func TestNewPodIsWarnedOfAnExpiredToken(t *testing.T) {
	inRig(t, func(r *rig) {
		r.stop()
		review(r.api, false, errUnauthorized)
		review(r.asNode, false, nil)
		r.pod.Status = v1.PodStatus{Phase: v1.PodPending}
		r.start()
		r.wantEvents("Warning CannotWaitForImages", "bootstrap token")
	})
}

func TestReadThatKeepsFailingIsReported(t *testing.T) {
	inRig(t, func(r *rig) {
		fail := func(err error, d time.Duration) (warnings int) {
			r.set(func() { r.accountErrs = map[string]error{"daemonsets": err} })
			r.wantAfter(d, false)
			return strings.Count(r.events(), "Warning FailedToReadController")
		}
		errTimeout := errors.New("etcdserver: request timed out")
		r.set(func() { r.pullErr = errors.New("not found") })
		r.release(templateWith(newImage))
		if n := fail(errTimeout, 40*time.Second) + fail(nil, time.Minute) + fail(errTimeout, 40*time.Second); n != 0 {
			r.Errorf("two short failures cause %d warnings", n)
		}
		if n := fail(errTimeout, 5*time.Minute); n != 1 {
			r.Errorf("a failure of 5 minutes causes %d warnings, want 1", n)
		}
		if n := fail(errTimeout, time.Hour); n != 6 {
			r.Errorf("another hour causes %d warnings, want 6", n)
		}
	})
}

func TestPodWaitsOnlyIfItHasThePullSecretsOfItsReplacement(t *testing.T) {
	secrets := func(names string) (list []v1.LocalObjectReference) {
		for name := range strings.FieldsSeq(names) {
			list = append(list, v1.LocalObjectReference{Name: name})
		}
		return list
	}
	// The pod has the ServiceAccount "default" and the pull secret "old".
	for name, c := range map[string]struct {
		account, accountSecrets, templateSecrets string
		unreadable                               bool
		warning                                  string
	}{
		"another account has other secrets":     {account: "other", accountSecrets: "old new", warning: `the pull secret "new"`},
		"another account has the same secrets":  {account: "other", accountSecrets: "old"},
		"another account has no secrets":        {account: "other"},
		"the template overrides the account":    {account: "other", accountSecrets: "new", templateSecrets: "old"},
		"the pod's account has other secrets":   {accountSecrets: "new", warning: `the pull secret "new"`},
		"another account is unreadable":         {account: "other", unreadable: true, warning: `the ServiceAccount "other"`},
		"the pod's account is unreadable":       {unreadable: true},
		"an unreadable account does not matter": {account: "other", templateSecrets: "old", unreadable: true},
	} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(r *rig) {
				for _, name := range []string{"default", "other"} {
					must(r.T, r.api.Tracker().Add(&v1.ServiceAccount{ObjectMeta: objectMeta(name), ImagePullSecrets: secrets(c.accountSecrets)}))
				}
				if c.unreadable {
					r.set(func() { r.accountErrs = map[string]error{"serviceaccounts": errForbidden} })
				}
				r.editPod(func(pod *v1.Pod) { pod.Spec.ServiceAccountName, pod.Spec.ImagePullSecrets = "default", secrets("old") })
				template := templateWith(newImage)
				template.Spec.ServiceAccountName, template.Spec.ImagePullSecrets = c.account, secrets(c.templateSecrets)
				r.release(template)
				r.wantAfter(moment, c.warning != "")
				if c.warning != "" {
					r.wantEvents("Warning CannotWaitForImages", c.warning)
					return
				}
				r.wantAfter(downloadTime, true)
				r.wantEvents("are on the host")
			})
		})
	}
}
