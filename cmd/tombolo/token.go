// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tombolo-dev/tombolo/link"
	"github.com/tombolo-dev/tombolo/link/join"
)

const (
	defaultTokenValidity = time.Hour
	maxTokenValidity     = 7 * 24 * time.Hour
)

// tokenOptions are the flags of the token subcommands.
type tokenOptions struct {
	dir      string
	validity time.Duration
	endpoint string
}

func (o *tokenOptions) addFlags(fs *pflag.FlagSet) {
	fs.StringVar(&o.dir, "join-dir", "", "the node's join directory, as set with tombolo node --join-dir")
}

// openStore opens the token store in --join-dir.
func (o *tokenOptions) openStore(p *process) (*join.Store, error) {
	if o.dir == "" {
		return nil, usageError{errors.New("--join-dir is required: set the directory that tombolo node uses")}
	}
	store, err := join.OpenStore(o.dir, p.clock)
	if err != nil {
		return nil, fmt.Errorf("--join-dir: %w", err)
	}
	p.warnExposed(keysOfJoinDir(o.dir)...)
	return store, nil
}

func newTokenCommand(p *process) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "token",
		Short: "Manage join tokens and revoke host certificates",
		Long: `A join token lets one host get a certificate from its node, once. Run these commands where the node runs, with the node's
--join-dir. In a cluster, run them in the node's pod, where the directory is already configured.`,
		Example: `  tombolo token create --join-dir /var/lib/tombolo-join --endpoint node.example.com:8470

  # in a cluster
  kubectl -n tombolo exec deployment/shore-tombolo-edge-1 -- tombolo token create --endpoint node.example.com:8470`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newTokenCreateCommand(p), newTokenListCommand(p), newTokenDeleteCommand(p), newTokenRevokeCommand(p))
	return cmd
}

func newTokenCreateCommand(p *process) *cobra.Command {
	o := &tokenOptions{}
	cmd := &cobra.Command{
		Use:     "create",
		Short:   "Create a single-use join token",
		Long:    "Creates a single-use join token and prints it. With --endpoint, prints the complete command to run on the host.",
		Example: `  tombolo token create --join-dir /var/lib/tombolo-join --endpoint node.example.com:8470 --validity 10m`,
		Args:    noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := o.checkCreate(); err != nil {
				return err
			}
			store, err := o.openStore(p)
			if err != nil {
				return err
			}
			token, err := store.CreateToken(cmd.Context(), o.validity)
			if err != nil {
				return err
			}
			if o.endpoint == "" {
				_, err = fmt.Fprintln(p.stdout, token.Text())
			} else {
				_, err = fmt.Fprintf(p.stdout, "tombolo host join %s@%s\n", token.Text(), o.endpoint)
			}
			return err
		},
	}
	o.addFlags(cmd.Flags())
	cmd.Flags().DurationVar(&o.validity, "validity", defaultTokenValidity, "how long the token is valid, at most 168h")
	cmd.Flags().StringVar(&o.endpoint, "endpoint", "", "host:port at which the host reaches the node; if set, the complete join command is printed")
	return cmd
}

// checkCreate reports all invalid flags of "tombolo token create" together.
func (o *tokenOptions) checkCreate() error {
	problems := errorIf(o.validity <= 0 || o.validity > maxTokenValidity, "--validity %s: must be positive and at most %s", o.validity, maxTokenValidity)
	if o.endpoint != "" {
		if err := link.CheckConnect(o.endpoint); err != nil {
			problems = append(problems, fmt.Errorf("--endpoint %w", err))
		}
	}
	return usage(problems)
}

func newTokenListCommand(p *process) *cobra.Command {
	o := &tokenOptions{}
	cmd := &cobra.Command{
		Use:     "list",
		Short:   "List join tokens and valid host certificates",
		Long:    "Lists join tokens (unused, used and expired) and the valid certificates of joined hosts.",
		Example: `  tombolo token list --join-dir /var/lib/tombolo-join`,
		Args:    noArgs,
		RunE: func(*cobra.Command, []string) error {
			store, err := o.openStore(p)
			if err != nil {
				return err
			}
			content, err := store.Read()
			if err != nil {
				return err
			}
			_, err = fmt.Fprint(p.stdout, describe(content, p.clock.Now()))
			return err
		},
	}
	o.addFlags(cmd.Flags())
	return cmd
}

// describe formats the tokens and the valid certificates as tables.
func describe(content *join.Content, now time.Time) string {
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 3, ' ', 0)
	fmt.Fprintln(table, "TOKEN\tSTATE\tEXPIRES")
	for _, t := range content.Tokens {
		state := "unused"
		switch {
		case !t.Used.IsZero():
			state = fmt.Sprintf("used %s by %s", t.Used.UTC().Format(time.RFC3339), t.UsedBy)
		case now.After(t.Expires):
			state = "expired"
		}
		fmt.Fprintf(table, "%s\t%s\t%s\n", t.ID, state, t.Expires.UTC().Format(time.RFC3339))
	}
	_ = table.Flush() // writing to memory cannot fail
	fmt.Fprintln(table, "\nCERTIFICATE\tISSUED FOR\tEXPIRES")
	for _, c := range content.Good(now) {
		fmt.Fprintf(table, "%s\t%s\t%s\n", c.Serial, c.By, c.NotAfter.UTC().Format(time.RFC3339))
	}
	_ = table.Flush()
	return text.String()
}

func newTokenDeleteCommand(p *process) *cobra.Command {
	o := &tokenOptions{}
	cmd := &cobra.Command{
		Use:     "delete ID",
		Short:   "Delete an unused join token",
		Long:    "Deletes an unused join token. To invalidate the certificate that a used token was exchanged for, run 'tombolo token revoke'.",
		Example: `  tombolo token delete --join-dir /var/lib/tombolo-join 0a1b2c3d`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 {
				return usageError{errors.New("expected one token ID (see tombolo token list)")}
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			id, err := join.ParseID(args[0])
			if err != nil {
				return usageError{err}
			}
			store, err := o.openStore(p)
			if err != nil {
				return err
			}
			if err := store.DeleteToken(cmd.Context(), id); err != nil {
				return err
			}
			_, err = fmt.Fprintf(p.stdout, "token %s deleted\n", id)
			return err
		},
	}
	o.addFlags(cmd.Flags())
	return cmd
}

func newTokenRevokeCommand(p *process) *cobra.Command {
	o := &tokenOptions{}
	cmd := &cobra.Command{
		Use:   "revoke",
		Short: "Revoke all host certificates and unused join tokens",
		Long: `Revokes all of the host's certificates and all unused join tokens. The node disconnects the host within seconds and rejects it
until it joins again with a new token. Pods on the host keep running.`,
		Example: `  tombolo token revoke --join-dir /var/lib/tombolo-join`,
		Args:    noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			store, err := o.openStore(p)
			if err != nil {
				return err
			}
			certificates, tokens, err := store.Revoke(cmd.Context())
			if err != nil {
				return err
			}
			_, err = fmt.Fprintf(p.stdout, "%d certificates and %d tokens revoked\n", certificates, tokens)
			return err
		},
	}
	o.addFlags(cmd.Flags())
	return cmd
}
