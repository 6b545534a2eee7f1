// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
)

// RunTokenCommand runs tombolo token next to the node, and returns its output.
func RunTokenCommand(ctx context.Context, node *Node, args ...string) (string, error) {
	line := slices.Concat([]string{"token"}, args, []string{"--join-dir", node.JoinDir()})
	out, err := node.Env.Cluster.Command(ctx, cmp.Or(node.NodeBinary, node.Env.Binary), line...).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("tombolo token %v: %w: %s", args, err, out)
	}
	return strings.TrimSpace(string(out)), nil
}

// CreateJoinToken creates a join token for the host, once the node is running.
func CreateJoinToken(ctx context.Context, node *Node) (string, error) {
	for {
		printed, err := RunTokenCommand(ctx, node, "create", "--endpoint", node.ListenAddress())
		if err == nil {
			return strings.TrimPrefix(printed, "tombolo host join "), nil
		}
		select {
		case <-ctx.Done():
			return "", err
		case <-time.After(PollInterval):
		}
	}
}

// JoinHost runs tombolo host join on the host, and discards its output.
func JoinHost(ctx context.Context, node *Node, token string, args ...string) error {
	_, err := node.Join(ctx, token, args...)
	return err
}

// RunJoinCommand creates a token at the node, and joins the host with it.
func RunJoinCommand(ctx context.Context, node *Node) error {
	ctx, cancel := context.WithTimeout(ctx, ReadyTimeout)
	defer cancel()
	token, err := CreateJoinToken(ctx, node)
	if err != nil {
		return err
	}
	return JoinHost(ctx, node, token)
}
