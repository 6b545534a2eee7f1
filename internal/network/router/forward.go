// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package router

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"github.com/google/nftables/userdata"
	"github.com/google/nftables/xt"
)

// A drop in any chain is final, so Tombolo's own table cannot override the DROP policy that Docker and ufw set on iptables' FORWARD
// chain. Tombolo appends two accept rules to that chain, after the owner's rules. It changes no other firewall.

const (
	ruleComment     = "tombolo"
	iptablesTimeout = 10 * time.Second
)

// ForwardChain is a firewall chain that drops forwarded packets by default.
type ForwardChain struct {
	Name string
	// Managed is true if AllowForwarding adds accept rules to the chain.
	Managed bool
}

// forwardChain is a chain on the forward hook, in nftables or in legacy iptables.
type forwardChain struct {
	ForwardChain
	drops bool
	// hasOurs reports rules that Tombolo added, and mentionsUplink any rule for the uplink.
	hasOurs, mentionsUplink bool
	allow, revoke           func() error
}

// DroppingChains returns the chains that drop forwarded packets by default, except those that the owner opened for the uplink.
func DroppingChains() ([]ForwardChain, error) {
	chains, err := forwardChains()
	var dropping []ForwardChain
	for _, c := range chains {
		if c.drops && (c.Managed || !c.mentionsUplink) {
			dropping = append(dropping, c.ForwardChain)
		}
	}
	return dropping, err
}

// AllowForwarding adds the accept rules to each iptables FORWARD chain that drops by default and lacks them.
func AllowForwarding() error {
	_, err := allowForwarding()
	return err
}

func allowForwarding() (changed bool, err error) {
	chains, err := forwardChains()
	for _, c := range chains {
		if c.drops && c.Managed && !c.hasOurs {
			changed, err = true, errors.Join(err, c.allow())
		}
	}
	return changed, err
}

// RepairForwarding is AllowForwarding for a router that is in use, because Docker may start or reload at any time.
func (r *Router) RepairForwarding() error {
	unlock, err := lock()
	if err != nil {
		return err
	}
	defer unlock()
	if changed, err := allowForwarding(); !changed || err != nil {
		return err
	}
	return writeHostTable(r.config)
}

func revokeForwarding() error {
	chains, err := forwardChains()
	for _, c := range chains {
		if c.hasOurs {
			err = errors.Join(err, c.revoke())
		}
	}
	return err
}

func forwardingIsRestricted() bool {
	chains, _ := forwardChains()
	return slices.ContainsFunc(chains, func(c forwardChain) bool { return c.hasOurs })
}

var familyNames = map[nftables.TableFamily]string{nftables.TableFamilyIPv4: "ip", nftables.TableFamilyIPv6: "ip6", nftables.TableFamilyINet: "inet"}

func forwardChains() ([]forwardChain, error) {
	conn := &nftables.Conn{}
	all, err := conn.ListChains()
	if err != nil {
		return nil, fmt.Errorf("listing nftables chains: %w", err)
	}
	chains := append(legacyChain("iptables", "ip_tables_names"), legacyChain("ip6tables", "ip6_tables_names")...)
	for _, c := range all {
		if familyNames[c.Table.Family] == "" || c.Hooknum == nil || *c.Hooknum != *nftables.ChainHookForward || c.Table.Name == hostTable {
			continue
		}
		chains = append(chains, nftablesChain(conn, c))
	}
	return chains, nil
}

func nftablesChain(conn *nftables.Conn, c *nftables.Chain) forwardChain {
	// The library cannot parse every rule. Such a chain is reported and left alone.
	rules, err := conn.GetRules(c.Table, c)
	ours := slices.DeleteFunc(slices.Clone(rules), func(r *nftables.Rule) bool {
		comment, _ := userdata.GetString(r.UserData, userdata.TypeComment)
		return comment != ruleComment && !slices.ContainsFunc(r.Exprs, isCommentMatch)
	})
	return forwardChain{
		ForwardChain: ForwardChain{
			Name:    familyNames[c.Table.Family] + " " + c.Table.Name + " " + c.Name,
			Managed: err == nil && c.Table.Name == "filter" && c.Name == "FORWARD" && c.Table.Family != nftables.TableFamilyINet,
		},
		drops: c.Policy != nil && *c.Policy == nftables.ChainPolicyDrop, hasOurs: len(ours) > 0,
		mentionsUplink: slices.ContainsFunc(rules, func(r *nftables.Rule) bool { return slices.ContainsFunc(r.Exprs, isUplinkName) }),
		allow: func() error {
			return applyRules(func(conn *nftables.Conn) {
				// iptables must be able to parse these rules, or it rejects the whole table.
				for _, match := range []term{inputIs(hostUplink), toRouter()} {
					conn.AddRule(&nftables.Rule{
						Table: c.Table, Chain: c, Exprs: slices.Concat(match, term{&expr.Counter{}}, verdict(expr.VerdictAccept)),
						UserData: userdata.AppendString(nil, userdata.TypeComment, ruleComment),
					})
				}
			})
		},
		revoke: func() error {
			return applyRules(func(conn *nftables.Conn) {
				for _, rule := range ours {
					rule.Table = c.Table
					_ = conn.DelRule(rule) // fails only for a rule without a handle
				}
			})
		},
	}
}

func isUplinkName(e expr.Any) bool {
	compare, ok := e.(*expr.Cmp)
	return ok && strings.TrimRight(string(compare.Data), "\x00") == hostUplink
}

// isCommentMatch recognizes Tombolo's comment in the form that iptables-restore gives it.
func isCommentMatch(e expr.Any) bool {
	match, ok := e.(*expr.Match)
	if !ok {
		return false
	}
	comment, ok := match.Info.(*xt.Comment)
	return ok && *comment == ruleComment
}

// legacyChain returns the FORWARD chain of legacy iptables, if that backend is in use. Only its own binary can edit it, and
// whatever created its filter table needed that binary too.
func legacyChain(command, tablesFile string) []forwardChain {
	if !slices.Contains(strings.Fields(read("/proc/net/"+tablesFile)), "filter") {
		return nil
	}
	if _, err := exec.LookPath(command + "-legacy"); err == nil {
		command += "-legacy"
	}
	run := func(args ...string) (string, error) {
		ctx, cancel := context.WithTimeout(context.Background(), iptablesTimeout)
		defer cancel()
		out, err := exec.CommandContext(ctx, command, append([]string{"-w"}, args...)...).CombinedOutput() //nolint:gosec // constant arguments
		if err != nil {
			return "", fmt.Errorf("running %s %s: %w: %s", command, strings.Join(args, " "), err, out)
		}
		return string(out), nil
	}
	edit := func(action string) func() error {
		return func() error {
			_, in := run(action, "FORWARD", "-i", hostUplink, "-m", "comment", "--comment", ruleComment, "-j", "ACCEPT")
			_, out := run(action, "FORWARD", "-o", hostUplink, "-m", "comment", "--comment", ruleComment, "-j", "ACCEPT")
			return errors.Join(in, out)
		}
	}
	rules, err := run("-S", "FORWARD")
	if err != nil {
		return nil
	}
	return []forwardChain{{
		ForwardChain: ForwardChain{Name: command + " filter FORWARD", Managed: true},
		drops:        strings.Contains(rules, "-P FORWARD DROP"), hasOurs: strings.Contains(rules, "--comment "+ruleComment+" "),
		allow: edit("-A"), revoke: edit("-D"),
	}}
}
