// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package objects

import (
	"errors"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/containerd/errdefs"
	"github.com/google/go-cmp/cmp"
	authv1 "k8s.io/api/authentication/v1"
	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
)

// token reads the token of a pod, or the error.
func token1h(t *testing.T, o *Objects, uid string) string {
	t.Helper()
	got, err := o.Token(t.Context(), podOf(uid), "", 0)
	if err != nil {
		return "error: " + err.Error()
	}
	return got
}

func TestTokenIsBoundToItsPod(t *testing.T) {
	inBubble(t, nil, func(t *testing.T, a *api, o *Objects) {
		if _, err := o.Token(t.Context(), podOf("a"), "vault", 7200); err != nil {
			t.Fatal(err)
		}
		want := authv1.TokenRequestSpec{
			Audiences: []string{"vault"}, ExpirationSeconds: ptr.To[int64](7200),
			BoundObjectRef: &authv1.BoundObjectReference{APIVersion: "v1", Kind: "Pod", Name: "pod-a", UID: "a"},
		}
		if diff := cmp.Diff(want, a.requests[0].Spec); diff != "" {
			t.Errorf("request (-want +got):\n%s", diff)
		}
	})
}

func TestTokenIsRequestedOncePerUse(t *testing.T) {
	inBubble(t, nil, func(t *testing.T, a *api, o *Objects) {
		for range 2 {
			for _, use := range []struct {
				uid, audience string
				seconds       int64
			}{{"a", "", 0}, {"a", "", 3600}, {"b", "", 0}, {"a", "vault", 0}, {"a", "", 7200}} {
				if _, err := o.Token(t.Context(), podOf(use.uid), use.audience, use.seconds); err != nil {
					t.Fatal(err)
				}
			}
		}
		if got := a.granted(); got != 4 {
			t.Errorf("%d requests, want 4: an hour is the default", got)
		}
	})
}

func TestTokenIsRenewedInTimeAndPodIsNotified(t *testing.T) {
	for _, tc := range []struct {
		name         string
		seconds      int64
		life         int64
		skew         time.Duration
		renewedAfter time.Duration
	}{
		{name: "at 80 percent of its lifetime", seconds: 3600, renewedAfter: 48*time.Minute - time.Second},
		{name: "after a day", seconds: 7 * 86400, renewedAfter: 24*time.Hour - time.Second},
		{name: "by the granted lifetime", seconds: 86400, life: 600, renewedAfter: 8*time.Minute - time.Second},
		{name: "not too early for a very short lifetime", seconds: 600, life: 4, renewedAfter: 2400 * time.Millisecond},
		{name: "by our clock", seconds: 3600, skew: -2 * time.Hour, renewedAfter: 48*time.Minute - time.Second},
	} {
		t.Run(tc.name, func(t *testing.T) {
			inBubble(t, nil, func(t *testing.T, a *api, o *Objects) {
				a.life, a.skew = tc.life, tc.skew
				read := func() string {
					got, err := o.Token(t.Context(), podOf("a"), "", tc.seconds)
					if err != nil {
						t.Fatal(err)
					}
					return got
				}
				if got := read(); got != "sa-1" {
					t.Fatalf("token %q, want sa-1", got)
				}
				time.Sleep(tc.renewedAfter - time.Second)
				if got := read(); got != "sa-1" || a.notifications() != "" {
					t.Errorf("token %q before it was due, want sa-1 and no notification", got)
				}
				time.Sleep(time.Second)
				if notified := a.notifications(); notified != "a" {
					t.Errorf("notified %q, want a", notified)
				}
				if got := read(); got != "sa-2" {
					t.Errorf("token %q, want sa-2", got)
				}
			})
		})
	}
}

func TestTokenOfAnyLifetimeIsNotRenewedEarly(t *testing.T) {
	for _, tc := range []struct {
		seconds   int64
		life, age time.Duration
	}{
		{600, 10 * time.Minute, 8 * time.Minute},
		{7 * 86400, 7 * 24 * time.Hour, 24 * time.Hour},
		{1 << 32, 1 << 32 * time.Second, 24 * time.Hour}, // the maximum that a pod may request
		{math.MaxInt64, 1 << 32 * time.Second, 24 * time.Hour},
	} {
		if life, age := tokenLifetime(tc.seconds); life != tc.life || age != tc.age {
			t.Errorf("%d seconds: valid for %v and renewed after %v, want %v and %v", tc.seconds, life, age, tc.life, tc.age)
		}
	}
}

func TestOldTokenIsUsedUntilItExpiresWhenRenewingFails(t *testing.T) {
	inBubble(t, nil, func(t *testing.T, a *api, o *Objects) {
		token1h(t, o, "a")
		a.fail(errUnreachable)
		time.Sleep(time.Hour - time.Second)
		if got := token1h(t, o, "a"); got != "sa-1" {
			t.Errorf("token %q a second before it expires, want sa-1", got)
		}
		time.Sleep(2 * time.Second)
		if got := token1h(t, o, "a"); !strings.HasPrefix(got, "error: failed to fetch token: ") {
			t.Errorf("token %q after it expired, want an error", got)
		}
		time.Sleep(10 * time.Hour)
		a.fail(nil)
		time.Sleep(2 * maxRetryDelay)
		if got := a.notifications(); got != "a" {
			t.Errorf("notified %q within a minute of the API's recovery, want a", got)
		}
		if got := token1h(t, o, "a"); got != "sa-2" {
			t.Errorf("token %q, want sa-2", got)
		}
	})
}

func TestPodSyncDoesNotWaitForExpiredTokenRenewal(t *testing.T) {
	inBubble(t, nil, func(t *testing.T, a *api, o *Objects) {
		token1h(t, o, "a")
		a.dropped.Store(true)
		time.Sleep(time.Hour)
		for range 30 {
			time.Sleep(7 * time.Second)
			began := time.Now()
			if got := token1h(t, o, "a"); !strings.HasPrefix(got, "error: failed to fetch token: ") {
				t.Errorf("token %q, want an error", got)
			}
			if took := time.Since(began); took > 0 {
				t.Fatalf("a sync of the pod waits for %s", took)
			}
		}
	})
}

func TestDeniedTokenKeepsErrorClass(t *testing.T) {
	inBubble(t, nil, func(t *testing.T, a *api, o *Objects) {
		a.fail(apierrors.NewForbidden(v1.Resource("serviceaccounts"), "sa", errors.New("no relationship")))
		if _, err := o.Token(t.Context(), podOf("a"), "", 0); !errdefs.IsPermissionDenied(err) {
			t.Errorf("error %v, want PermissionDenied", err)
		}
	})
}

func TestTokenDenialToleratesAPIServerLag(t *testing.T) {
	for name, rejection := range map[string]error{
		"Node authorizer":           apierrors.NewForbidden(v1.Resource("serviceaccounts"), "sa", errors.New("no relationship")),
		"NodeRestriction admission": apierrors.NewNotFound(v1.Resource("pod"), "pod-a"),
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, nil, func(t *testing.T, a *api, o *Objects) {
				a.fail(rejection)
				time.AfterFunc(time.Second, func() { a.fail(nil) })
				if _, err := o.Token(t.Context(), podOf("a"), "", 0); err != nil {
					t.Errorf("the API server learnt of the pod a second after the node: %v", err)
				}
			})
		})
	}
}

func TestOnlyFirstSyncWaitsForMissingServiceAccount(t *testing.T) {
	inBubble(t, nil, func(t *testing.T, a *api, o *Objects) {
		a.fail(apierrors.NewNotFound(v1.Resource("serviceaccounts"), "sa"))
		for sync, want := range []time.Duration{syncTimeout, 0} {
			began := time.Now()
			_, err := o.Token(t.Context(), podOf("a"), "", 0)
			if took := time.Since(began); !errdefs.IsNotFound(err) || took != want {
				t.Errorf("sync %d: error %v after %s, want NotFound after %s", sync, err, took, want)
			}
		}
	})
}

func TestForgottenTokenIsNotRenewed(t *testing.T) {
	inBubble(t, nil, func(t *testing.T, a *api, o *Objects) {
		token1h(t, o, "a")
		token1h(t, o, "b")
		o.Forget("a")
		time.Sleep(time.Hour)
		if notified, granted := a.notifications(), a.granted(); notified != "b" || granted != 3 {
			t.Errorf("notified %q after %d requests, want b after 3", notified, granted)
		}
	})
}
