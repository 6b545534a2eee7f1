// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"slices"

	poolstore "github.com/tombolo-dev/tombolo/internal/feature/pool/store"
	"github.com/tombolo-dev/tombolo/internal/node/preflight"
	"github.com/tombolo-dev/tombolo/internal/util/safetext"
)

// checkPoolName is the name of the findings about a pool's state.
const checkPoolName = "pool"

// validatePool validates the pool flags that a check uses, and selects the slot's node.
func (o *checkOptions) validatePool() []error {
	n := &o.node
	_, problems := parseNamespacedName("pool-secret", n.pool.secret, "the pool's Secret", false)
	n.name, n.identity.impersonate = poolstore.NodeName(n.pool.name, n.pool.slot), true
	return slices.Concat(problems, checkAtLeast("pool-slot", n.pool.slot, 0),
		errorIf(n.host != "", "--host and LINK do not apply to a pool: omit them, or set --pool= to check another host"))
}

// poolReport replaces the findings about the host, which only the slot's running process can reach, with the pool's state.
func (o *checkOptions) poolReport(ctx context.Context, p *process, report *preflight.Report) *preflight.Report {
	ctx, cancel := context.WithTimeout(ctx, o.timeout)
	defer cancel()
	findings := append(o.observePool(ctx, p), preflight.Finding{
		Check: "link", Status: preflight.Skipped, Message: "a pool pod cannot check its host",
		Remedy: "on the host, run: tombolo check unix://" + defaultContainerdSocket,
	})
	report.Findings = append(findings, slices.DeleteFunc(report.Findings, func(f preflight.Finding) bool {
		return f.Check == "link" || f.Status == preflight.Skipped
	})...)
	counts := map[preflight.Status]int{}
	for _, f := range report.Findings {
		counts[f.Status]++
	}
	report.Target = "pool " + o.node.pool.name
	report.Summary = preflight.Summary{
		OK:      counts[preflight.OK],
		Warning: counts[preflight.Warning],
		Failed:  counts[preflight.Failed],
		Skipped: counts[preflight.Skipped],
	}
	return report
}

func (o *checkOptions) observePool(ctx context.Context, p *process) []preflight.Finding {
	var tokens []poolstore.Token
	var slots []poolstore.Slot
	store, err := (&tokenOptions{poolSecret: o.node.pool.secret, kubeconfig: o.node.kubeconfig}).openPool(p)
	if err == nil {
		tokens, slots, err = store.Read(ctx)
	}
	if err != nil {
		return []preflight.Finding{{
			Check: checkPoolName, Status: preflight.Failed, Message: err.Error(),
			Remedy: "check --pool-secret, and that the credentials may get that Secret and list the Leases in its namespace",
		}}
	}
	now := p.clock.Now()
	valid := slices.DeleteFunc(tokens, func(t poolstore.Token) bool { return now.After(t.Expires) })
	return evaluatePool(len(valid), slots, o.node.pool.slot)
}

// evaluatePool reports whether another host can join, and the state of the slot own.
func evaluatePool(validTokens int, slots []poolstore.Slot, own int) []preflight.Finding {
	claimed := len(poolstore.ClaimedSlots(slots))
	capacity := preflight.Finding{
		Check:   checkPoolName,
		Status:  preflight.OK,
		Message: fmt.Sprintf("%d of %d slots are claimed", claimed, len(slots)),
	}
	if claimed == len(slots) {
		capacity.Status, capacity.Remedy = preflight.Warning, "raise the pool's size to let more hosts join"
	}
	tokens := preflight.Finding{Check: checkPoolName, Status: preflight.OK, Message: fmt.Sprintf("valid join tokens: %d", validTokens)}
	if validTokens == 0 {
		tokens.Status, tokens.Remedy = preflight.Warning, "run tombolo token create to let hosts join"
	}
	slot := preflight.Finding{Check: checkPoolName, Status: preflight.OK, Message: fmt.Sprintf("slot %d is free", own)}
	switch i := slices.IndexFunc(slots, func(s poolstore.Slot) bool { return s.Index == own }); {
	case i < 0:
		slot.Status, slot.Message, slot.Remedy = preflight.Failed, fmt.Sprintf("slot %d has no Lease", own), "check the pool's size and the log of the slot's pod, which creates the Lease"
	case slots[i].Claim != nil:
		slot.Message = fmt.Sprintf("slot %d is %s, hostname %q", own, slots[i].State(), safetext.Short(slots[i].Claim.Hostname))
	case slots[i].Address == "":
		slot.Status, slot.Message, slot.Remedy = preflight.Warning, fmt.Sprintf("slot %d cannot be claimed, because its pod has not started", own), "see the log of the slot's pod"
	}
	return []preflight.Finding{capacity, tokens, slot}
}
