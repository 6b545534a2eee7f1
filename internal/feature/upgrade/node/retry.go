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

	upgradepb "github.com/tombolo-dev/tombolo/internal/feature/upgrade/pb"
	"github.com/tombolo-dev/tombolo/internal/util/backoff"
)

// inconclusiveReason matches the failures that an outage, a kill or a full disk also causes with a good binary. It matches text, because
// the binary that is being replaced reports them, and an older one reports nothing else.
var inconclusiveReason = regexp.MustCompile(`^(` + strings.Join([]string{
	`the node did not confirm the new binary`,
	`starting the new binary`,
	`the running binary failed to check`,
	`the new binary failed to check the host's configuration \(signal: (killed|terminated)\)`,
	`the new binary exited before the node confirmed it \((signal: (killed|terminated)|exit status [01])\)`, // a panic has status 2
	`the new binary was killed`,
}, "|") + `)`)

// An attempt is one try of a binary. The host stores it with a failure, so the number of retries survives a restart of the node.
type attempt struct {
	// request is the hash of the Node's retry annotation, and retries counts the node's own retries since that changed.
	request string
	retries int
}

func (a attempt) String() string {
	if a.retries == 0 {
		return a.request
	}
	return fmt.Sprintf("%s-%d", a.request, a.retries)
}

// nextAttempt returns the attempt that the host accepts. It has retries if the host's failure is of this binary and request.
func nextAttempt(failure *upgradepb.Failure, sum, request string) attempt {
	failedRequest, count, _ := strings.Cut(failure.GetAttempt(), "-")
	if failure.GetSha256() != sum || failedRequest != request {
		return attempt{request: request}
	}
	retries, _ := strconv.ParseUint(count, 10, 16) // the first attempt has no count
	return attempt{request: request, retries: int(retries) + 1}
}

// retryDelays grow steeply, because the trial of a bad binary may disconnect the host for minutes.
var retryDelays = []time.Duration{0, time.Minute, 8 * time.Minute, time.Hour, 8 * time.Hour, 24 * time.Hour}

// delay returns the time between the last failure and the attempt.
func (a attempt) delay() time.Duration { return retryDelays[min(a.retries, len(retryDelays)-1)] }

// maxCheapBytes is the most that a failed transfer may have sent to count as cheap.
const maxCheapBytes = 64 << 10

// transferBackoff spaces the transfers of a binary.
type transferBackoff struct {
	// costly is long, because links are metered. cheap follows a transfer that failed at its start, as on a full disk.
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
