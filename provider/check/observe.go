// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package check

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"syscall"
	"time"

	"github.com/containerd/errdefs"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/cri"
	"github.com/tombolo-dev/tombolo/link"
	"github.com/tombolo-dev/tombolo/link/pki"
	"github.com/tombolo-dev/tombolo/provider/hostconn"
)

const (
	// retryInterval is the delay between attempts to reach the host while the link has not reported a definite error.
	retryInterval = 200 * time.Millisecond
	closeTimeout  = 5 * time.Second
)

// Options select what Observe checks.
type Options struct {
	// Host configures the connection to the host. Observe opens it read-only and does not lock the host's root directory.
	Host hostconn.Options
	// Node is the node name, or "" if it is unknown.
	Node string
	// Files are certificate files to check in addition to the link's.
	Files []CertificateFile
	// Keys are the private key files and directories that must not be world-accessible.
	Keys []string
	// Sources are the API credentials to check.
	Sources []Source
	// ClientCAFromCluster means that the node reads the kubelet API's client CA from the cluster, which needs extra permissions.
	ClientCAFromCluster bool
	// Patience is the timeout for all checks together.
	Patience time.Duration
	Clock    clock.Clock
}

// Observe collects the data for all checks. Errors are recorded in the result.
func Observe(ctx context.Context, o Options) *Observed {
	ctx, cancel := context.WithTimeout(ctx, o.Patience)
	defer cancel()
	out := &Observed{Node: o.Node, Version: o.Host.Version}
	identities := make([]Identity, len(o.Sources))
	var wg sync.WaitGroup
	wg.Go(func() { o.observeHost(ctx, out) })
	for i, source := range o.Sources {
		wg.Go(func() { identities[i] = source.observe(ctx, o) })
	}
	wg.Wait()
	out.Identities = identities
	for _, file := range o.Files {
		out.Certificates = append(out.Certificates, file.read()...)
	}
	for _, source := range o.Sources {
		out.Certificates = append(out.Certificates, source.certificates()...)
	}
	out.Exposed = pki.Exposed(o.Keys...)
	out.Now = o.Clock.Now()
	return out
}

// observeHost records the state of the link, its certificates, the host and the container runtime.
func (o *Options) observeHost(ctx context.Context, out *Observed) {
	if out.Target, out.LinkErr = link.ParseTarget(o.Host.Target); out.LinkErr != nil {
		return
	}
	out.Certificates = linkCertificates(ctx, out.Target, o.Host)
	options := o.Host
	options.Inspect = true
	conn, err := hostconn.Connect(options)
	if err != nil {
		out.LinkErr, out.Untried = err, !errors.Is(err, syscall.EADDRINUSE) // a port in use means that the node is still running
		return
	}
	defer func() {
		closing, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeTimeout)
		defer cancel()
		_ = conn.Close(closing) // the connection is read-only, so nothing can be lost
	}()
	out.LinkErr = o.fetchFacts(ctx, conn, out)
	if out.LinkErr != nil || out.Machine == nil {
		return
	}
	runtime := cri.NewClient(conn.CRI, cri.ClientOptions{Clock: o.Clock})
	out.Runtime, out.RuntimeErr = runtime.Version(ctx)
	if out.RuntimeErr == nil {
		out.Status, out.StatusErr = runtime.Status(ctx)
		_, out.ImagesErr = runtime.ListImages(ctx)
	} else if out.Target.Scheme == link.SchemeUnix {
		out.LinkErr = conn.Err() // with unix://, facts are read in-process and succeed even if the socket is down
	}
}

// fetchFacts requests the host's facts until the request succeeds or fails for a definite reason. It returns an error only if the
// host is unreachable.
func (o *Options) fetchFacts(ctx context.Context, conn *hostconn.Connection, out *Observed) error {
	for {
		out.Machine, out.MachineErr = conn.Facts.Facts(ctx)
		state := conn.State()
		switch {
		case out.MachineErr == nil:
			o.measure(ctx, conn, out)
			return nil
		case state.Up && !errdefs.IsUnavailable(out.MachineErr):
			return nil
		case state.Err != nil && !state.Waiting:
			return state.Err
		}
		timer := o.Clock.NewTimer(retryInterval)
		select {
		case <-timer.C():
		case <-ctx.Done():
			timer.Stop()
			return fmt.Errorf("no response within %s: %w", o.Patience, cmp.Or(state.Err, out.MachineErr))
		}
	}
}

// measure repeats the request to time the round trip, because the first request included connection setup.
func (o *Options) measure(ctx context.Context, conn *hostconn.Connection, out *Observed) {
	sent := o.Clock.Now()
	facts, err := conn.Facts.Facts(ctx)
	if out.RoundTrip = o.Clock.Since(sent); err == nil {
		out.Machine = facts
	}
	out.MachineAt = sent.Add(out.RoundTrip / 2)
}
