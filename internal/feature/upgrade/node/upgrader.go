// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/tombolo-dev/tombolo/internal/component"
	"github.com/tombolo-dev/tombolo/internal/feature/upgrade"
	upgradepb "github.com/tombolo-dev/tombolo/internal/feature/upgrade/pb"
	"github.com/tombolo-dev/tombolo/internal/util/backoff"
	"github.com/tombolo-dev/tombolo/internal/util/binaries"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
	"github.com/tombolo-dev/tombolo/link/safetext"
)

const (
	// stepPeriod is the interval of steps. An idle step makes no call.
	stepPeriod  = 2 * time.Second
	callTimeout = 20 * time.Second
	// apiPeriod is how often a node reads the Lease while it waits, and retries a failed API request.
	apiPeriod = 10 * time.Second
	// settleTime is how long a new binary must keep one connection before it is confirmed.
	settleTime = 10 * time.Second
	// restartTimeout is how long a host that should restart may keep its connection before the node requests its state again.
	restartTimeout = 2 * time.Minute
	// taintScaleDown marks a Node whose machine an autoscaler is about to delete.
	taintScaleDown = "ToBeDeletedByClusterAutoscaler"
	// minProgress is the number of bytes that a failed transfer must have added on the host to be continued without a backoff.
	minProgress = 32 << 10
)

// upgrader observes the host and the Node, and carries out plan.
type upgrader struct {
	Options
	env                                  *component.Env
	host                                 upgradepb.UpgradeServiceClient
	runtimeReady, networkReady, linkDown func() error
	logger                               *slog.Logger
	metrics                              metrics
	rollout                              rollout
	finder                               binaries.Finder

	// report, binary and disabled are from the last GetState. It is repeated when the link changes, or at fetchAt unless that is zero.
	report          *upgradepb.GetStateResponse
	binary          *binaries.Binary
	disabled        string
	linkAt, fetchAt time.Time
	fetches         wait.Backoff

	// status was last published. After a failed patch, the next one waits until patchAt.
	status  status
	patchAt time.Time
	// The Lease is not read again before leaseAt, and obstacle explains that.
	leaseAt  time.Time
	obstacle status

	// transfers is the backoff since the retry annotation last changed. No transfer starts before sendAt, and interruption explains that.
	attempt      attempt
	transfers    transferBackoff
	sendAt       time.Time
	interruption status
	// last describes the last transfer until the host has reported its effect. furthest is the most that the host has had of the binary.
	last     *transferStart
	furthest int64
	// hadNetwork is whether the pod network was ready before the last transfer. Only then does the host's health include it.
	hadNetwork bool
	// delivered is set from a complete transfer until its outcome is known. losses counts those after which the host ran another binary.
	delivered bool
	losses    int
	// installed is set once the host has run the binary after its trial, until a failure of the binary is in the record.
	installed bool
	health    healthTimer
}

// transferStart is the host's process and the number of bytes that it had before a transfer.
type transferStart struct {
	process string
	offset  int64
}

func newUpgrader(o Options) *upgrader {
	return &upgrader{Options: o, rollout: rollout{lease: o.Lease, node: o.Node, target: o.Version}, metrics: newMetrics()}
}

func (u *upgrader) step(ctx context.Context) {
	node := u.env.Status.Node()
	if node == nil {
		return
	}
	if u.Managed {
		u.publish(ctx, node, status{state: upgrade.Current})
		return
	}
	u.fetch(ctx)
	if !u.rollout.loaded && u.disabled == "" {
		u.useLease(func() error { return u.rollout.load(ctx) })
	}
	u.creditProgress()
	o := observation{host: u.report, disabled: u.disabled, held: held(node), own: u.rollout.own, now: u.env.Clock.Now()}
	if u.binary != nil {
		o.sum = u.binary.Sum
	}
	u.updateAttempt(node, o.sum, o.now)
	o.attempt = u.attempt
	o.sendAt = u.sendAt
	o.losses = u.countLosses(o.sum)
	o.departed = u.installed && u.linkDown() != nil && drained(node)
	u.observeHealth(&o)
	next, s := plan(o)
	switch next {
	case release:
		u.store(ctx, turn{})
	case fail:
		u.useLease(func() error { return u.rollout.set(ctx, turn{Target: u.Version, Phase: failed}) })
		u.installed = u.installed && u.rollout.own.Phase != failed
	case doubt:
		u.doubt(ctx)
	case watch:
		u.store(ctx, watchedTurn(o))
	case confirm:
		if err := u.confirm(ctx); err != nil {
			s.message += ": " + safetext.Short(err.Error())
		}
	case send:
		s = u.start(ctx, node)
	}
	if ctx.Err() == nil {
		u.publish(ctx, node, s)
	}
}

// updateAttempt ends the backoff after a change of the retry annotation, and starts one after a new failure.
func (u *upgrader) updateAttempt(node *v1.Node, sum string, now time.Time) {
	// The hash has a fixed length, whatever the annotation holds.
	request := fmt.Sprintf("%x", sha256.Sum256([]byte(node.Annotations[upgrade.AnnotationRetry])))
	if request != u.attempt.request {
		u.attempt = attempt{request: request}
		u.transfers = newTransferBackoff()
		u.sendAt = time.Time{}
		u.losses = 0
	}
	next := nextAttempt(u.report.GetFailure(), sum, request)
	if u.report == nil || next == u.attempt {
		return
	}
	u.attempt = next
	if due := now.Add(next.delay()); due.After(u.sendAt) {
		u.sendAt = due
	}
}

// connected reports whether the host's report is from the current connection.
func (u *upgrader) connected() bool {
	return u.report != nil && u.fetchAt.IsZero() && u.linkDown() == nil
}

// observeHealth adds what the node has seen of the host since that installed the binary.
func (u *upgrader) observeHealth(o *observation) {
	if !u.connected() {
		u.health.pause()
		return
	}
	if u.report.GetSha256() != o.sum || u.report.GetAwaitingConfirmation() {
		u.health, o.reverted = healthTimer{}, u.installed
		return
	}
	u.installed = true
	o.healthy = u.runtimeReady() == nil && (!u.hadNetwork || u.networkReady() == nil)
	if !o.healthy && o.now.Sub(u.linkAt) < settleTime {
		u.health.pause() // the runtime's status may still be that of the outage
		return
	}
	o.notReady = !o.healthy
	// Without a process ID, each connection counts as a new process.
	u.health.observe(cmp.Or(u.report.GetProcessId(), u.linkAt.String()), o.healthy, o.now)
	o.soaked = u.health.total >= u.rollout.soakTime
}

// creditProgress judges the last transfer by the host's next report. What the host has kept is not sent again, so needs no backoff.
func (u *upgrader) creditProgress() {
	if u.last == nil || u.report == nil || u.binary == nil {
		return
	}
	last, stored := u.last, storedBytes(u.report, u.binary)
	u.last = nil
	if stored > 0 && u.report.GetProcessId() == last.process { // the link broke near the end, and the host did not restart
		u.delivered = false
	}
	if u.delivered || stored < last.offset+minProgress {
		return
	}
	u.sendAt = time.Time{}
	if stored > u.furthest { // a host that keeps losing what it has stored still backs off
		u.furthest, u.transfers = stored, newTransferBackoff()
	}
}

// countLosses returns the number of complete transfers of the current attempt that the host has lost since it last ran the binary.
func (u *upgrader) countLosses(sum string) int {
	switch {
	case u.report == nil || u.report.GetAwaitingConfirmation():
	case u.report.GetSha256() == sum:
		u.delivered, u.losses = false, 0
	case u.delivered:
		u.delivered, u.losses = false, u.losses+1
	}
	return u.losses
}

func held(node *v1.Node) bool {
	if node == nil {
		return false
	}
	value, ok := node.Annotations[upgrade.AnnotationHold]
	return ok && value != "false"
}

// drained reports whether the host is expected to disconnect, because it leaves, or is removed, scaled down or under maintenance.
func drained(node *v1.Node) bool {
	return node.Spec.Unschedulable || slices.ContainsFunc(node.Spec.Taints, func(t v1.Taint) bool { return t.Key == taintScaleDown })
}

// useLease calls use, unless the Lease has recently failed or had no turn for this node. use may set u.obstacle.
func (u *upgrader) useLease(use func() error) {
	if u.env.Clock.Now().Before(u.leaseAt) {
		return
	}
	u.obstacle = status{}
	if err := use(); err != nil {
		u.obstacle = status{upgrade.Stopped, "Failed to coordinate with the other nodes: " + err.Error()}
		u.logger.Debug("Failed to coordinate host upgrades, will retry", "error", err)
	}
	if u.obstacle != (status{}) {
		u.leaseAt = u.env.Clock.Now().Add(apiPeriod)
	}
}

func (u *upgrader) store(ctx context.Context, next turn) {
	if next != u.rollout.own {
		u.useLease(func() error { return u.rollout.set(ctx, next) })
	}
}

// doubt takes a suspect turn, and renews it while the host is connected.
func (u *upgrader) doubt(ctx context.Context) {
	if own := u.rollout.own; own.Phase != suspect || u.connected() {
		u.store(ctx, own.renewed(u.Version, suspect, u.env.Clock.Now()))
	}
	u.installed = u.installed && u.rollout.own.Phase != suspect
}

// yield lets other hosts upgrade while this one cannot, unless the binary is suspect.
func (u *upgrader) yield(ctx context.Context) {
	if u.rollout.own.Phase == suspect {
		u.doubt(ctx)
		return
	}
	u.store(ctx, turn{})
}

// fetch requests the host's state if that is due.
func (u *upgrader) fetch(ctx context.Context) {
	now := u.env.Clock.Now()
	if changed := u.env.LinkChanged(); !changed.Equal(u.linkAt) {
		u.linkAt, u.fetchAt, u.fetches = changed, now, backoff.Exponential(stepPeriod, time.Hour)
		if u.report.GetAwaitingConfirmation() { // a trial is judged on one connection
			u.report = nil
		}
	}
	if u.fetchAt.IsZero() || now.Before(u.fetchAt) || u.linkDown() != nil {
		return
	}
	call, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	report, err := u.host.GetState(call, &upgradepb.GetStateRequest{})
	if err = grpcutil.ToNative(ctx, err); err != nil && !errdefs.IsNotImplemented(err) {
		u.fetchAt = now.Add(u.fetches.Step())
		u.logger.Debug("Failed to get the host's upgrade state, will retry", "error", safetext.ShortError(err))
		return
	}
	u.report, u.binary, u.disabled, u.fetchAt = report, nil, "", time.Time{}
	switch arch := report.GetArchitecture(); {
	case err != nil:
		u.disabled = "This version of the host has no upgrades over the link: replace its binary on the machine"
	case !report.GetAllowed():
		u.disabled = "The host does not accept upgrades: " + safetext.Short(report.GetDeniedReason())
	case u.Binary == "":
		u.disabled = "The program that embeds the node has not set Options.HostUpgrades.Binary"
	case binaries.Machines[arch] == 0: // the architecture becomes part of a path
		u.disabled = fmt.Sprintf("The host reports the unknown architecture %q", safetext.Short(arch))
	default:
		u.binary, err = u.finder.Find(u.Dir, u.Binary, arch)
		if err != nil {
			u.disabled = fmt.Sprintf("The node needs %s in %s: %v", binaries.Name(arch), u.Dir, err)
		}
	}
}

// awaitRestart discards the host's report, and has the next one requested on a new connection.
func (u *upgrader) awaitRestart() { u.report, u.fetchAt = nil, u.env.Clock.Now().Add(restartTimeout) }

// confirm accepts the binary on trial once it has kept its connection and reaches the runtime.
func (u *upgrader) confirm(ctx context.Context) error {
	if u.env.Clock.Since(u.linkAt) < settleTime {
		return nil
	}
	call, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if err := u.CheckRuntime(call, u.hadNetwork); err != nil {
		return err
	}
	_, err := u.host.Confirm(call, &upgradepb.ConfirmRequest{Sha256: u.binary.Sum})
	if err != nil {
		u.fetchAt = u.env.Clock.Now()
		return grpcutil.ToNative(ctx, err)
	}
	u.awaitRestart()
	return nil
}

// start takes a turn and sends the binary, unless the host or the rollout is not ready for that.
func (u *upgrader) start(ctx context.Context, node *v1.Node) status {
	now := u.env.Clock.Now()
	switch {
	case now.Before(u.sendAt):
		if u.losses == 0 || !u.rollout.own.active(u.sendAt) { // after a loss, the other hosts wait for the next try
			u.yield(ctx)
		}
		return u.interruption
	case !u.fetchAt.IsZero() || u.runtimeReady() != nil: // a host in that state could not be confirmed
		u.yield(ctx)
		return status{upgrade.Waiting, "The host is not connected, or its container runtime is not ready"}
	}
	u.useLease(func() (err error) {
		u.obstacle, err = u.rollout.advance(ctx, sending, now)
		return err
	})
	if u.obstacle != (status{}) {
		return u.obstacle
	}
	u.hadNetwork = u.networkReady() == nil
	sendingStatus := status{upgrade.Upgrading, "The host is receiving " + u.Version}
	if storedBytes(u.report, u.binary) == 0 {
		u.env.Status.Event(v1.EventTypeNormal, reasonStarted, fmt.Sprintf("Upgrading the host from %s to %s", u.HostVersion(), u.Version))
	}
	u.publish(ctx, node, sendingStatus)
	t := transfer{host: u.host, clock: u.env.Clock, proceed: func(last bool) error { return u.renew(ctx, last) }}
	err := t.run(ctx, u.binary, u.attempt.String())
	u.last = &transferStart{process: u.report.GetProcessId(), offset: max(t.offset, storedBytes(u.report, u.binary))}
	u.finish(&t, err)
	return sendingStatus
}

// renew keeps the turn during a transfer. Before the last chunk, it records that the host may restart.
func (u *upgrader) renew(ctx context.Context, last bool) error {
	now, next := u.env.Clock.Now(), sending
	switch {
	case held(u.env.Status.Node()):
		return errors.New("the host was held")
	case last:
		// An earlier change of the link is not the host's restart, which may in turn precede the response.
		next, u.linkAt = restarting, u.env.LinkChanged()
	case u.rollout.own.active(now.Add(lifetimes[sending] / 2)):
		return nil
	}
	obstacle, err := u.rollout.advance(ctx, next, now)
	switch {
	case obstacle != (status{}):
		return errors.New(obstacle.message)
	case last || !u.rollout.own.active(now): // a shorter outage of the API server does not waste the transfer
		return err
	}
	return nil
}

// finish starts the backoff after every transfer, because a host may also accept a binary and then not run it.
func (u *upgrader) finish(t *transfer, err error) {
	now, cause := u.env.Clock.Now(), "the host restarted without the binary"
	u.awaitRestart()
	// The response to a complete transfer may be lost in the host's restart.
	u.delivered = err == nil || (t.complete && errdefs.IsUnavailable(err))
	if !u.delivered {
		u.fetchAt, cause = now, safetext.Short(err.Error())
		u.env.Status.Event(v1.EventTypeWarning, reasonInterrupted, "Failed to send the binary: "+cause)
	}
	u.sendAt = now.Add(u.transfers.step(u.delivered, t.sent))
	u.interruption = status{upgrade.Waiting, fmt.Sprintf("The next transfer starts at %s, or with a new value of %s. The last one failed: %s",
		u.sendAt.UTC().Format(time.RFC3339), upgrade.AnnotationRetry, cause)}
}
