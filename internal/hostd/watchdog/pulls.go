// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package watchdog

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"github.com/distribution/reference"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/imagemirror"
)

const (
	// lookupPeriod is the time between two tests of a broken DNS, and the timeout of a lookup.
	lookupPeriod = 15 * time.Second
	// failureValidity exceeds the longest backoff of a pull. The fault ends with the failing pods, because the host's nameserver may itself
	// be a pod that must be scheduled.
	failureValidity = 6 * time.Minute
)

// pullWatch distinguishes pull failures that the host's DNS or clock causes from those that the image causes.
type pullWatch struct {
	lookup func(ctx context.Context, name string) error
	// pulledFrom is the registry of a successful pull, and failed is set by a failed one. checkDNS consumes both.
	pulledFrom atomic.Pointer[string]
	failed     atomic.Bool
	// rejectedDates is set from a pull that failed for a certificate's validity period until a successful one.
	rejectedDates atomic.Bool

	// Only checkDNS uses the following fields. resolved is a registry whose name the host has resolved.
	resolved       string
	fault          *fault
	next, failedAt time.Time
}

func lookupHost(ctx context.Context, name string) error {
	ctx, cancel := context.WithTimeout(ctx, lookupPeriod)
	defer cancel()
	_, err := net.DefaultResolver.LookupHost(ctx, name)
	return err
}

// observe records the result of a pull. It does not block.
func (p *pullWatch) observe(request *runtimeapi.PullImageRequest, err error) {
	if request.GetAuth().GetUsername() == imagemirror.TokenUser { // a pull through the cluster needs neither the host's DNS nor its clock
		return
	}
	if err != nil {
		p.failed.Store(true)
		if strings.Contains(err.Error(), "certificate has expired or is not yet valid") {
			p.rejectedDates.Store(true)
		}
		return
	}
	p.rejectedDates.Store(false)
	if name := registryName(request.GetImage().GetImage()); name != "" {
		p.pulledFrom.Store(&name)
	}
}

// registryName returns the DNS name of an image's registry, or "" if the image names an address or localhost.
func registryName(image string) string {
	named, err := reference.ParseNormalizedNamed(image)
	if err != nil {
		return ""
	}
	name, _, _ := strings.Cut(reference.Domain(named), ":")
	switch {
	case name == "docker.io":
		return "registry-1.docker.io"
	case !strings.Contains(name, ".") || net.ParseIP(name) != nil:
		return ""
	}
	return name
}

// checkDNS returns a fault while pulls fail, and the lookup of a registry that used to resolve gets no answer, unless only that
// registry's domain is affected. A host that has never resolved a registry, such as an air-gapped one, does not depend on DNS.
func (p *pullWatch) checkDNS(ctx context.Context, now time.Time) *fault {
	if name := p.pulledFrom.Swap(nil); name != nil && *name != p.resolved && p.lookup(ctx, *name) == nil {
		p.resolved = *name
	}
	if p.resolved == "" || now.Before(p.next) {
		return p.fault
	}
	if p.failed.Swap(false) {
		p.failedAt = now
	} else if p.fault == nil || now.Sub(p.failedAt) > failureValidity {
		p.fault = nil
		return nil
	}
	p.next = now.Add(lookupPeriod)
	p.fault = nil
	if err := p.lookup(ctx, p.resolved); !isAnswer(err) && !isAnswer(p.lookup(ctx, neutralName(p.resolved))) {
		p.fault = &fault{
			reason:  "DNSFailed",
			message: fmt.Sprintf("the host's DNS has stopped working (%v), so it cannot pull images: correct /etc/resolv.conf or the nameservers", err),
		}
	}
	return p.fault
}

// isAnswer reports whether a lookup has returned addresses, or that the name has none.
func isAnswer(err error) bool {
	dnsErr, failed := errors.AsType[*net.DNSError](err)
	return !failed || dnsErr.IsNotFound
}

// neutralName returns a name in a registry's top-level domain, which no tenant controls. A local resolver has not cached it and must
// forward it, whereas systemd-resolved answers for a reserved domain such as "invalid" even if its upstream nameservers are down.
func neutralName(registry string) string {
	topLevel := registry[strings.LastIndex(registry, ".")+1:]
	return rand.Text() + "." + topLevel + "."
}
