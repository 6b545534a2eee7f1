// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/client-go/kubernetes"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/cmd/tombolo/settings"
	hostinstall "github.com/tombolo-dev/tombolo/internal/hostd/install"
	hostservice "github.com/tombolo-dev/tombolo/internal/hostd/service"
	"github.com/tombolo-dev/tombolo/internal/util/suggest"
	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
)

// Exit codes of the process.
const (
	exitSuccess  = 0
	exitFailure  = 1
	exitUsage    = 2
	exitFindings = 3
)

// exitCodes documents the exit codes for --help and docs/cli.md.
var exitCodes = []struct {
	code    int
	meaning string
}{
	{exitSuccess, "success, including graceful shutdown on a signal"},
	{exitFailure, "runtime or startup failure, e.g. a required file is missing or corrupt, or an address is in use"},
	{exitUsage, "invalid flag, environment variable or config file (--config); nothing was done"},
	{exitFindings, "'tombolo check' or 'tombolo autoscale check-driver' reported a failure; if they report only warnings, the code is 0"},
}

// process holds a subcommand's external dependencies, so that tests can replace them. No other code in this package uses the real
// standard streams, environment or clock.
type process struct {
	lookupEnv func(string) (string, bool)
	stdin     io.Reader
	stdout    io.Writer
	stderr    io.Writer
	clock     clock.WithTickerAndDelayedExecution
	// poolClient connects to the API server that holds a pool's state, and system is this machine's systemd.
	poolClient func(kubeconfig string) (kubernetes.Interface, error)
	system     hostservice.System
	effects    hostinstall.Effects
	// graceful receives a value once the running subcommand needs a graceful shutdown.
	graceful chan struct{}

	// configured lists the subcommands that accept --config, in help order.
	configured []configured
	// args are the command's arguments.
	args []string
	// origins records where the running subcommand's flag values came from.
	origins settings.Origins
}

// subcommands lists the constructors of all subcommands, in help order.
var subcommands = []func(*process) *cobra.Command{
	newNodeCommand,
	newHostCommand,
	newGatewayCommand,
	newCheckCommand,
	newPKICommand,
	newTokenCommand,
	newAutoscaleCommand,
	newApproverCommand,
	newFailoverCommand,
	newConfigCommand,
	newCompletionCommand,
	newVersionCommand,
}

// usageError marks an error in flags, environment variables or the config file. It results in exitUsage.
type usageError struct{ error }

func (e usageError) Unwrap() error { return e.error }

// errFindings indicates that a preflight check failed. The report has already been printed.
var errFindings = errors.New("preflight checks failed")

// run executes one command line and returns the exit code. Canceling ctx requests a graceful shutdown.
func run(ctx context.Context, args []string, lookupEnv func(string) (string, bool), stdin io.Reader, stdout, stderr io.Writer) int {
	p := &process{
		lookupEnv: lookupEnv, stdin: stdin, stdout: stdout, stderr: stderr, clock: clock.RealClock{},
		poolClient: newPoolClient, system: hostservice.Local(), effects: hostinstall.Local{},
	}
	return p.run(ctx, args)
}

func (p *process) run(ctx context.Context, args []string) int {
	p.graceful = make(chan struct{}, 1)
	p.args = args
	root := newRootCommand(p)
	root.SetArgs(args)
	if target, _, _ := root.Find(args); target == root { // before a subcommand, -v is that subcommand's verbosity
		addVersionFlag(root)
	}
	cmd, err := p.execute(ctx, root)
	if err == nil || (ctx.Err() != nil && errors.Is(err, context.Canceled)) {
		return exitSuccess
	}
	if errors.Is(err, errFindings) {
		return exitFindings
	}
	if flag := (flagError{}); errors.As(err, &flag) {
		err = usageError{flag.all(p, args)}
	}
	for _, line := range errorLines(err, args, cmd.Flags()) {
		fmt.Fprintf(p.stderr, "Error: %s\n", p.origins.Explain(line))
	}
	if usage := (usageError{}); errors.As(err, &usage) {
		fmt.Fprintf(p.stderr, "Run '%s --help' for usage.\n", cmd.CommandPath())
		return exitUsage
	}
	return exitFailure
}

// newRootCommand assembles the command tree.
func newRootCommand(p *process) *cobra.Command {
	root := &cobra.Command{
		Use:   "tombolo",
		Short: "Turn a machine that runs only containerd into a Kubernetes node",
		Long: `Tombolo turns a machine that runs only containerd into a Kubernetes node.

'tombolo node' acts as the machine's kubelet and runs anywhere that can reach the Kubernetes API. It controls the machine (the
host) over SSH, or over mTLS through 'tombolo host', which runs next to containerd. 'tombolo pki' creates the mTLS certificates.
A host that dials its node can instead get its certificate with a join token from 'tombolo token'.

Every flag can also be set with an environment variable: --log-level is TOMBOLO_LOG_LEVEL. 'tombolo node' and 'tombolo host' also
read a config file (--config). Flags take precedence over the environment, and the environment over the config file.

Exit codes:
` + exitCodeTable(),
		Example: `  # on the machine with containerd
  tombolo host --tls-cert-file host-edge-1.crt --tls-private-key-file host-edge-1.key --client-ca-file ca.crt

  # next to the cluster, for a machine that has only an SSH server and containerd
  tombolo node --name edge-1 --host ssh://root@192.0.2.10 --host-ssh-known-hosts known_hosts --host-ssh-key-file id_ed25519`,
		SilenceErrors: true,
		SilenceUsage:  true,
		Args:          noArgs,
		RunE:          func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error {
			if err := errors.Join(checkMissingValues(cmd), p.checkEmptySecurityFlags(cmd)); err != nil {
				return err
			}
			return p.applySettings(cmd)
		},
	}
	root.SetOut(p.stdout)
	root.SetErr(p.stderr)
	root.CompletionOptions.DisableDefaultCmd = true
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error { return flagError{cmd, err} })
	p.configured = nil
	for _, sub := range subcommands {
		root.AddCommand(sub(p))
	}
	groupFlagsInUsage(root, p.stdout)
	relaxAllLists(root)
	completeFlags(root)
	return root
}

// exitCodeTable formats exitCodes for the help text.
func exitCodeTable() string {
	var lines []string
	for _, e := range exitCodes {
		lines = append(lines, fmt.Sprintf("  %d  %s", e.code, e.meaning))
	}
	return strings.Join(lines, "\n")
}

// noArgs rejects positional arguments and suggests the closest subcommand for the first one.
func noArgs(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	if err := checkMissingValues(cmd); err != nil {
		return err // the missing flag value is the cause of the stray argument
	}
	problem := fmt.Sprintf("unknown command %q for %q", args[0], cmd.CommandPath())
	var names []string
	for _, sub := range cmd.Commands() {
		names = append(names, sub.Name())
	}
	if near := suggest.Nearest(args[0], names); near != "" {
		problem += fmt.Sprintf("; did you mean %q?", cmd.CommandPath()+" "+near)
	}
	return usageError{errors.New(problem)}
}

// oneArg requires exactly one positional argument, and otherwise reports problem.
func oneArg(problem string) cobra.PositionalArgs {
	return func(_ *cobra.Command, args []string) error {
		return usage(errorIf(len(args) != 1, "%s", problem))
	}
}

// abandonTimeout is how long a command that needs no graceful shutdown gets to return after a signal.
const abandonTimeout = time.Second

// execute runs the command line. After a signal, it waits for a command that has called requireGracefulStop. Any other command is
// abandoned after abandonTimeout, because it may be blocked on a terminal, a pipe or a dead network filesystem, none of which a
// context can interrupt.
func (p *process) execute(ctx context.Context, root *cobra.Command) (*cobra.Command, error) {
	var cmd *cobra.Command
	var err error
	done := make(chan struct{})
	go func() {
		defer close(done)
		cmd, err = root.ExecuteContextC(ctx)
	}()
	select {
	case <-done:
		return cmd, err
	case <-ctx.Done():
	}
	timer := p.clock.NewTimer(abandonTimeout)
	defer timer.Stop()
	select {
	case <-done:
	case <-p.graceful:
		<-done
	case <-timer.C():
		return root, ctx.Err()
	}
	return cmd, err
}

// requireGracefulStop makes execute wait for the command to return after a signal.
func (p *process) requireGracefulStop() {
	wakeup.Send(p.graceful)
}
