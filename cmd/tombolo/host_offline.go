// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"google.golang.org/grpc"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/host/remote"
	"github.com/tombolo-dev/tombolo/internal/feature/offline/checkpoint"
	offlinehost "github.com/tombolo-dev/tombolo/internal/feature/offline/host"
	"github.com/tombolo-dev/tombolo/internal/hostd"
	hoststatus "github.com/tombolo-dev/tombolo/internal/hostd/status"
)

// minOfflineMax rejects a mistaken unit. The standby starts only after offlinehost.TakeoverDelay.
const minOfflineMax = time.Minute

// hostOfflineOptions are the offline flags of "tombolo host".
type hostOfflineOptions struct {
	max     time.Duration
	keyFile string
}

func (o *hostOfflineOptions) addFlags(fs *pflag.FlagSet) {
	fs.DurationVar(&o.max, "offline-max", 0, "how long this host restarts containers and pods while its node is unreachable, e.g. 168h; the node needs --offline. 0 disables offline operation")
	fs.StringVar(&o.keyFile, "offline-key-file", "", "file with at least 32 random bytes, to encrypt the Secrets that a node with --offline-persist-secrets stores on this disk; keep it on another medium")
}

func (o *hostOfflineOptions) check(stdio bool) []error {
	return slices.Concat(
		errorIf(o.max != 0 && o.max < minOfflineMax, "--offline-max %s: must be 0, or at least 1m, e.g. 168h for a week", o.max),
		errorIf(o.max != 0 && stdio, "--offline-max needs a host process that outlives the link, but with --stdio it exits with the node: omit one of them"),
		errorIf(o.keyFile != "" && o.max == 0, "--offline-key-file requires --offline-max: set both or neither"),
	)
}

// loadKey returns nil if --offline-key-file is unset.
func (o *hostOfflineOptions) loadKey() (key *checkpoint.Key, err error) {
	if o.keyFile == "" {
		return nil, nil
	}
	content, err := os.ReadFile(o.keyFile)
	if err == nil {
		key, err = checkpoint.ParseKey(bytes.TrimPrefix(content, []byte("\ufeff"))) // some editors add a byte order mark
	}
	if err != nil {
		return nil, fmt.Errorf("--offline-key-file: %w", err)
	}
	return key, nil
}

// newServer returns the server for a stack that has locked the root directory, and its Supervisor. If offline operation is off,
// newServer removes a previous checkpoint and the Supervisor is nil.
func (o *hostOptions) newServer(
	stack *hostd.Stack, options hostd.ServerOptions, key *checkpoint.Key, clk clock.WithTickerAndDelayedExecution, logger *slog.Logger,
) (server *remote.Server, supervisor *offlinehost.Supervisor, closeStore func() error, err error) {
	if o.offline.max == 0 {
		if err := checkpoint.Destroy(o.rootDir); err != nil {
			logger.Warn("Failed to erase the offline checkpoint", "error", err)
		}
		return stack.NewServer(options), nil, func() error { return nil }, nil
	}
	if err := checkpoint.MountMemory(o.rootDir); err != nil {
		return nil, nil, nil, fmt.Errorf("--offline-max: %w", err)
	}
	store, err := checkpoint.Open(o.rootDir, key)
	if err != nil {
		return nil, nil, nil, fmt.Errorf("--offline-max: %w", err)
	}
	// The server needs the Supervisor as its gate, so the Supervisor finds the server only when it starts the standby.
	backend := offlinehost.ServerBackend(func() (*grpc.ClientConn, func(), error) { return server.Local() })
	supervisor = offlinehost.New(offlinehost.Options{
		Store: store, Max: o.offline.max, Backend: backend, Clocks: offlinehost.SystemClocks(clk), Clock: clk, Logger: logger,
	})
	options.Standby = supervisor
	server = stack.NewServer(options)
	return server, supervisor, store.Close, nil
}

// clearOnRevocation returns the handler for a revoked certificate. The node rejects every attempt, so a failure is retried.
func clearOnRevocation(supervisor *offlinehost.Supervisor, logger *slog.Logger) func(context.Context) {
	return func(ctx context.Context) {
		if err := supervisor.Clear(ctx, "the node reports that the host's certificate was revoked"); err != nil && ctx.Err() == nil {
			logger.Warn("Failed to erase the offline checkpoint", "error", err)
		}
	}
}

func newHostOfflineCommand(p *process) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "offline",
		Short: "Manage this machine's offline checkpoint",
		Long: `With --offline-max on the host and --offline on the node, the host stores a checkpoint of its pods. While the node is
unreachable, a standby on the host restarts containers and pods from that checkpoint. 'tombolo host status' shows both.`,
		Example: `  tombolo host offline clear`,
		Args:    noArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newHostOfflineClearCommand(p))
	return cmd
}

func newHostOfflineClearCommand(p *process) *cobra.Command {
	var rootDir, config string
	cmd := &cobra.Command{
		Use:   "clear",
		Short: "Stop the standby and erase the offline checkpoint",
		Long: `Stops the standby and erases the checkpoint with its Secrets, whether or not 'tombolo host' is running. Containers keep running,
but the host no longer restarts them or brings them back after a reboot. The pod statuses that the standby has recorded are kept
for the node's return.

A node with --offline writes a new checkpoint once it reaches this host and the API server. To turn offline operation off,
remove --offline or --offline-max.`,
		Example: `  tombolo host offline clear

  # on a host with a config file
  tombolo host offline clear --config /etc/tombolo/host.yaml`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := applyHostConfig(cmd, config); err != nil {
				return err
			}
			if err := usage(checkAbsolute("root", rootDir)); err != nil {
				return err
			}
			existed, err := hoststatus.Clear(cmd.Context(), rootDir)
			if err != nil {
				return err
			}
			result := "There is no checkpoint to erase."
			if existed {
				result = "Erased the checkpoint. Containers keep running, but the standby no longer restarts them."
			}
			_, err = fmt.Fprintf(p.stdout, "%s\nA node with --offline writes a new checkpoint once it reaches this host and the API server.\n", result)
			return err
		},
	}
	cmd.Flags().StringVar(&rootDir, "root", defaultRootDir, "root directory; must match --root of tombolo host")
	cmd.Flags().StringVar(&config, "config", "", "config file of tombolo host (kind "+kindHost+"), from which the root directory is read")
	return cmd
}
