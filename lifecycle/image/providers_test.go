// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
)

type fakeProviders struct {
	matched bool
	err     error
}

func (f fakeProviders) MatchImage(context.Context, string) (bool, error) { return f.matched, f.err }

// The fake registry accepts the empty login in place of the credentials that the host adds.
func TestProvidersFollowPullSecrets(t *testing.T) {
	for name, c := range map[string]struct {
		matched      bool
		secrets      []string
		tried        []string
		pulled, open bool
	}{
		"no secret":       {true, nil, []string{""}, true, true},
		"accepted secret": {true, []string{"wrong", "right"}, []string{"u:wrong", "u:right"}, true, false},
		"rejected secret": {true, []string{"wrong"}, []string{"u:wrong", ""}, true, true},
		"no provider":     {false, []string{"wrong"}, []string{"u:wrong"}, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			i := newAccessEnv("", "u:right")
			i.opts.Providers = fakeProviders{matched: c.matched}
			i.secrets.put("wrong", "1", "r.example.com", "u:wrong")
			i.secrets.put("right", "2", "r.example.com", "u:right")
			if failure := i.use(t, privateImage, v1.PullIfNotPresent, c.secrets...); (failure == "") != c.pulled || !slices.Equal(i.tried, c.tried) {
				t.Fatalf("got %q after trying %q", failure, i.tried)
			}
			i.restart()
			if failure := i.use(t, privateImage, v1.PullNever); (failure == "") != c.open {
				t.Errorf("a pod without secrets got %q, want access = %v", failure, c.open)
			}
		})
	}
}

func TestProviderPullGrantsAccessToPrivateImage(t *testing.T) {
	i := newAccessEnv("", "u:right")
	i.opts.Providers = fakeProviders{matched: true}
	i.secrets.put("wrong", "1", "r.example.com", "u:wrong")
	i.secrets.put("right", "2", "r.example.com", "u:right")
	got := []string{i.use(t, privateImage, v1.PullIfNotPresent, "right"), i.use(t, privateImage, v1.PullIfNotPresent, "wrong"), i.use(t, privateImage, v1.PullNever)}
	if !slices.Equal(got, []string{"", "", ""}) {
		t.Errorf("got %q", got)
	}
}

func TestUnreachableProvidersAreNotAPullFailure(t *testing.T) {
	i := newAccessEnv()
	i.opts.Providers = fakeProviders{err: errdefs.ErrUnavailable}
	i.secrets.put("wrong", "1", "r.example.com", "u:wrong")
	pod := testPod("uid", privateImage, v1.PullAlways)
	pod.Spec.ImagePullSecrets = []v1.LocalObjectReference{{Name: "wrong"}}
	var failure *Error
	if _, err := i.ensure(t.Context(), pod); !errdefs.IsUnavailable(err) || errors.As(err, &failure) {
		t.Errorf("got %v, want Unavailable without a waiting reason", err)
	}
}
