// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/tombolo-dev/tombolo/internal/feature/upgrade"
	upgradepb "github.com/tombolo-dev/tombolo/internal/feature/upgrade/pb"
	"github.com/tombolo-dev/tombolo/internal/util/backoff"
)

// inconclusiveReason matches the upgrade failures that an outage, a kill or a full disk also causes with a good binary. It matches the
// message, because the host's old binary reports the failure, and an outdated one reports only text.
var inconclusiveReason = regexp.MustCompile(`^(` + strings.Join([]string{
	`the node did not confirm the new binary`,
	`starting the new binary`,
	`the running binary failed to check`,
	`the new binary failed to check the host's configuration \(signal: (killed|terminated)\)`,
	`the new binary exited before the node confirmed it \((signal: (killed|terminated)|exit status [01])\)`, // a panic has status 2
	`the new binary was killed`,
}, "|") + `)`)

// declinedReason matches the failure of a host that has declined the binary, and captures the explanation.
var declinedReason = regexp.MustCompile(`^the (?:new|running) binary failed to check .*?` + upgrade.Declined + `(.*)`)

// An attempt identifies one try to upgrade the host to a binary. The host stores this ID with a failure, so the number of retries survives
// a restart of the node.
type attempt struct {
	// request is the hash of the Node's retry annotation, and retries counts the automatic retries since the annotation last changed.
	request string
	retries int
}

func (a attempt) String() string {
	if a.retries == 0 {
		return a.request
	}
	return fmt.Sprintf("%s-%d", a.request, a.retries)
}

// nextAttempt returns the attempt ID for the next transfer, because the host rejects the ID of its last failure. If that failure was for
// the same binary and retry annotation, the retry count is incremented. Otherwise it is zero.
func nextAttempt(failure *upgradepb.Failure, sum, request string) attempt {
	failedRequest, count, _ := strings.Cut(strings.TrimSuffix(failure.GetAttempt(), upgrade.AttemptOtherName), "-")
	if failure.GetSha256() != sum || failedRequest != request {
		return attempt{request: request}
	}
	retries, _ := strconv.ParseUint(count, 10, 16) // the first attempt's ID has no retry count, which yields 0
	return attempt{request: request, retries: int(retries) + 1}
}

// retryDelays is the backoff after a failed upgrade, by retry count. It grows steeply, because each try of a bad binary may disconnect the
// host for minutes.
var retryDelays = []time.Duration{0, time.Minute, 8 * time.Minute, time.Hour, 8 * time.Hour, 24 * time.Hour}

// delay returns the backoff between the last failed upgrade and this attempt.
func (a attempt) delay() time.Duration { return retryDelays[min(a.retries, len(retryDelays)-1)] }

// maxCheapBytes is the most data that a failed transfer may have sent to get the short backoff instead of the long one.
const maxCheapBytes = 64 << 10

// transferBackoff computes the delay before the node sends a binary to the host again.
type transferBackoff struct {
	// costly is the long backoff after a transfer that used bandwidth, because links may be metered. cheap is the short backoff after a
	// transfer that failed at its start, as on a full disk.
	costly, cheap wait.Backoff
}

func newTransferBackoff() transferBackoff {
	cheap := backoff.Exponential(30*time.Second, time.Hour)
	cheap.Factor = 1.25
	return transferBackoff{costly: backoff.Exponential(time.Minute, 24*time.Hour), cheap: cheap}
}

func (b *transferBackoff) step(delivered bool, sent int) time.Duration {
	if delivered || sent > maxCheapBytes {
		return b.costly.Step()
	}
	return b.cheap.Step()
}
