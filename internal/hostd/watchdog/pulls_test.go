// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package watchdog

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"
	"time"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/imagemirror"
)

func TestOnlyALostDNSMakesAFailedPullAFault(t *testing.T) {
	notFound, serverFailure := &net.DNSError{IsNotFound: true}, &net.DNSError{Err: "server misbehaving"}
	working := func(name string) error {
		if name == "registry-1.docker.io" || name == "tenant.example" {
			return nil
		}
		return notFound
	}
	down := func(string) error { return &net.DNSError{Err: "connection refused"} }
	domainDown := func(name string) error {
		if strings.HasSuffix(strings.TrimSuffix(name, "."), "tenant.example") {
			return serverFailure
		}
		return working(name)
	}
	upstreamDown := func(name string) error {
		if strings.HasSuffix(name, ".invalid.") {
			return notFound
		}
		return serverFailure
	}
	nameDeleted := func(string) error { return notFound }
	for name, c := range map[string]struct {
		image, user   string
		before, after func(string) error
		want          bool
	}{
		"the DNS is lost":             {image: "nginx", before: working, after: down, want: true},
		"systemd-resolved is cut off": {image: "nginx", before: working, after: upstreamDown, want: true},
		"a tenant's name is deleted":  {image: "tenant.example/app", before: working, after: nameDeleted},
		"the image is wrong":          {image: "nginx", before: working, after: working},
		"a tenant's domain fails":     {image: "tenant.example/app", before: working, after: domainDown},
		"the host has never had DNS":  {image: "nginx", before: down, after: down},
		"the registry is an address":  {image: "192.0.2.1:5000/app", before: working, after: down},
		"the cluster pulls":           {image: "nginx", user: imagemirror.TokenUser, before: working, after: down},
	} {
		dns, now := c.before, time.Now()
		p := &pullWatch{lookup: func(_ context.Context, name string) error { return dns(name) }}
		expect := func(when string, want bool) {
			now = now.Add(lookupPeriod)
			if got := p.checkDNS(t.Context(), now); (got != nil) != want {
				t.Errorf("%s: the fault %s is %+v", name, when, got)
			}
		}
		request := &runtimeapi.PullImageRequest{Image: &runtimeapi.ImageSpec{Image: c.image}, Auth: &runtimeapi.AuthConfig{Username: c.user}}
		p.observe(request, nil)
		expect("after a pull", false)
		dns = c.after
		expect("before a pull has failed", false)
		p.observe(request, errors.New("failed to resolve reference"))
		expect("after a failed pull", c.want)
		expect("later", c.want)
		now = now.Add(failureValidity)
		expect("without further pulls", false)
		p.observe(request, errors.New("failed to resolve reference"))
		expect("after the next pull", c.want)
		dns = working
		expect("after the repair", false)
	}
}
