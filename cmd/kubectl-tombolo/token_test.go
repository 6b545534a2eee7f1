// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/internal/link/join"
)

func TestTokenCommands(t *testing.T) {
	c := newCluster(t)
	line := c.run("token", "create", "--leave-on-shutdown", "--", "--timeout", "5m").
		expect(0, "@"+testEndpoint, "/join.sh", "--timeout 5m --leave-on-shutdown")
	if strings.Count(line.stdout, "\n") != 1 {
		t.Errorf("the output is not one line:\n%s", line.stdout)
	}
	first := c.tokens()[0].ID
	c.run("token", "create", "-o", "cloud-init", "--endpoint", "wss://pool.example.com/burst").expect(0, "#cloud-config", "@wss://pool.example.com/burst")
	c.run("token", "list").expect(0, first+" valid")
	c.run("token", "delete", first).expect(0, "token "+first+" deleted")
	c.run("token", "delete", first).expect(exitFailure, "no token")

	second := c.tokens()[0].ID
	c.setClaim("claim")
	c.run("token", "revoke", "--token", second).expect(0, "token "+second+" deleted")
	c.run("token", "revoke", "burst-0").expect(0, "node burst-0 revoked")
	c.run("token", "list").expect(0, "burst-0 releasing")
}

func TestTokenCreateWithoutAddress(t *testing.T) {
	c := newCluster(t)
	must(t, c.CoreV1().Services("tombolo").Delete(t.Context(), "shore-burst-link", metav1.DeleteOptions{}))
	c.run("token", "create").expect(exitFailure, "set --endpoint")
	token, err := join.ParseToken(strings.TrimSpace(c.run("token", "create", "-o", "token").expect(0).stdout))
	if tokens := c.tokens(); err != nil || len(tokens) != 1 || tokens[0].ID != token.ID {
		t.Errorf("the pool has the tokens %v, want only %s: %v", tokens, token, err)
	}
}

func TestTokenCreateWithUsesAndLabels(t *testing.T) {
	c := newCluster(t)
	c.run("token", "create", "--uses", "1001").expect(exitUsage, "--uses 1001: must be between")
	c.run("token", "create", "--labels", "node-role.kubernetes.io/edge=").expect(exitUsage, "a node may not set")
	c.run("token", "create", "--labels", "site=a,site=b").expect(exitUsage, "each key once")
	c.run("token", "create", "--uses", "3", "--labels", "site=berlin,rack=2").expect(0)
	c.run("token", "create", "--labels", "site=paris", "-o", "token").expect(0)
	c.run("token", "list").expect(0, "EXPIRES USES LABELS", "0/3 rack=2,site=berlin", "<unlimited> site=paris")
}
