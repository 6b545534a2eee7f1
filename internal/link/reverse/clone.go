// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package reverse

import (
	"crypto/tls"
	"errors"
	"fmt"
	"time"

	"github.com/tombolo-dev/tombolo/internal/protocol/hostid"
)

// copyDelay is how long a copied machine waits for the original after the node's start or the end of the original's connection. It
// exceeds a host's longest backoff. Without it, a clone could win the race to reconnect, and report the original's containers as exited.
const copyDelay = 12 * time.Second

// cloneReportPeriod limits the calls of Options.Cloned. A clone retries every few seconds, which would use up a Node's event budget.
const cloneReportPeriod = 10 * time.Minute

const cloneRemedy = "on the clone, stop tombolo host and run tombolo host reset, or run tombolo host uninstall"

var errAwaitingOriginal = errors.New("another machine joined with this certificate, and gets a few seconds to connect first")

// cloneError describes two machines that share a certificate.
type cloneError struct {
	// kept and rejected are the machines' addresses. certain is set if rejected is known to be the clone.
	kept, rejected string
	certain        bool
}

func (e *cloneError) Error() string {
	finding := "one of them is a clone"
	if e.certain {
		finding = "the one at " + e.rejected + " is a clone"
	}
	return fmt.Sprintf("the machines at %s and %s share a host certificate, and %s: the node uses only the first; %s", e.kept, e.rejected, finding, cloneRemedy)
}

// contest is a decision between two connections of one host identity.
type contest struct {
	// holder is the machine of the last connection, if there was one.
	holder, newcomer hostid.Machine
	// live is set while that connection is open and not silent. vacant is set while it is silent, and for copyDelay after it has closed.
	live, vacant bool
}

type verdict int

const (
	admitNewcomer verdict = iota
	// evictClone admits the original in place of a live clone.
	evictClone
	rejectClone
	awaitOriginal
)

// decide lets a machine always replace its own connection. Of two live machines, the one that joined wins, and otherwise the holder.
func (c contest) decide() verdict {
	switch {
	case !c.holder.Differs(c.newcomer):
		return admitNewcomer
	case c.live && c.holder.Copied && !c.newcomer.Copied:
		return evictClone
	case c.live:
		return rejectClone
	case c.vacant && c.newcomer.Copied:
		return awaitOriginal
	}
	return admitNewcomer
}

// checkMachine returns an error if c must not become the current connection, and a description if c or that connection is a clone's.
// The caller holds a.mu.
func (a *Acceptor) checkMachine(c *conn) (clone, err error) {
	state := contest{newcomer: c.machine, live: a.current.responsive()}
	state.vacant = !state.live && (a.current != nil || a.o.Clock.Since(a.vacated) < copyDelay)
	if a.last != nil {
		state.holder = a.last.machine
	}
	switch state.decide() {
	case evictClone:
		return &cloneError{kept: c.RemoteAddr().String(), rejected: a.current.RemoteAddr().String(), certain: true}, nil
	case rejectClone:
		clone = &cloneError{kept: a.current.RemoteAddr().String(), rejected: c.RemoteAddr().String(), certain: c.machine.Copied && !state.holder.Copied}
		return clone, clone
	case awaitOriginal:
		return nil, errAwaitingOriginal
	default:
		return nil, nil
	}
}

// reportClone calls Options.Cloned, unless it has done so within cloneReportPeriod.
func (a *Acceptor) reportClone(clone error) {
	if a.cloneReports.AllowN(a.o.Clock.Now(), 1) {
		a.o.Cloned("Found a clone of the host: " + clone.Error())
	}
}

// readingProtocols returns a copy of config that stores the ALPN entries of the ClientHello.
func readingProtocols(config *tls.Config, protocols *[]string) *tls.Config {
	reading := config.Clone()
	reading.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		*protocols = hello.SupportedProtos
		if config.GetConfigForClient == nil {
			return nil, nil
		}
		return config.GetConfigForClient(hello)
	}
	return reading
}
