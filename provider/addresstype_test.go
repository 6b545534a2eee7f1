// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/fake"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/tombolo-dev/tombolo/internal/platform"
)

func newDetector(objects ...runtime.Object) *addressTypeDetector {
	return &addressTypeDetector{
		node:          "edge-1",
		observeServer: func(context.Context) (platform.Server, error) { return platform.Server{}, nil },
		clients:       []kubernetes.Interface{fake.NewClientset(objects...)},
		pods:          func() []*v1.Pod { return nil },
		clock:         clocktesting.NewFakePassiveClock(time.Now()),
		logger:        slog.New(slog.DiscardHandler),
	}
}

func TestAddressTypeIsHarmlessUntilTheClusterIsKnown(t *testing.T) {
	d := newDetector()
	succeed := d.observeServer
	d.observeServer = func(context.Context) (platform.Server, error) {
		return platform.Server{}, errors.New("too many requests")
	}
	for current, want := range map[v1.NodeAddressType]v1.NodeAddressType{"": v1.NodeHostName, v1.NodeExternalIP: v1.NodeExternalIP} {
		if got := d.detect(t.Context(), current); got != want {
			t.Errorf("a Node with the type %q gets %s, want %s", current, got, want)
		}
	}
	d.observeServer = succeed
	d.clock = clocktesting.NewFakePassiveClock(d.clock.Now().Add(addressTypeRetry))
	if got := d.detect(t.Context(), v1.NodeHostName); got != v1.NodeInternalIP {
		t.Errorf("after the retry, the type is %s", got)
	}
}

func TestKindnetIsRememberedAcrossRolloutsAndRestarts(t *testing.T) {
	agent := &v1.Pod{
		Name: "kindnet-x", Labels: map[string]string{"app": "kindnet"},
		Spec: v1.PodSpec{NodeName: "edge-1", HostNetwork: true},
	}
	d := newDetector()
	for i, step := range []struct {
		pods []*v1.Pod
		want v1.NodeAddressType
	}{{nil, v1.NodeInternalIP}, {[]*v1.Pod{agent}, v1.NodeExternalIP}, {nil, v1.NodeExternalIP}} {
		d.pods = func() []*v1.Pod { return step.pods }
		if got := d.detect(t.Context(), v1.NodeInternalIP); got != step.want {
			t.Errorf("step %d: the type is %s, want %s", i, got, step.want)
		}
	}
	if got := newDetector(agent).detect(t.Context(), v1.NodeExternalIP); got != v1.NodeExternalIP {
		t.Errorf("before a restarted engine has its pods, the type is %s", got)
	}
}
