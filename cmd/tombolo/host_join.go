// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/url"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/link"
	"github.com/tombolo-dev/tombolo/link/join"
)

// maxInvitation is the maximum number of bytes of TOKEN@HOST:PORT that are read from stdin.
const maxInvitation = 4096

// joinedFiles returns the store for the certificate, key and CA that the host receives when it joins.
func joinedFiles(rootDir string, clk clock.Clock) join.Files {
	return join.Files{Dir: filepath.Join(rootDir, "link"), Clock: clk}
}

// hostJoinOptions are the flags of "tombolo host join".
type hostJoinOptions struct {
	rootDir string
	name    string
	connectOptions
}

func newHostJoinCommand(p *process) *cobra.Command {
	o := &hostJoinOptions{}
	cmd := &cobra.Command{
		Use:   "join TOKEN@HOST:PORT",
		Short: "Get this host's certificate from its node with a join token",
		Long: `Generates a private key, sends a CSR to the node that issued the token, and stores the key and the certificate under --root.
The token is single-use and pins the node's CA. Afterwards 'tombolo host --connect HOST:PORT' needs no certificate flags and
renews the certificate automatically. An interrupted join can be retried with the same token.

Other users of this machine can see a token on the command line in the process list. Pass '-' to read it from stdin instead.`,
		Example: `  tombolo host join TOKEN@node.example.com:8470
  tombolo host --connect node.example.com:8470

  # read the token from a private file
  tombolo host join - < token`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 {
				return usageError{errors.New("expected one argument: TOKEN@host:port as printed by tombolo token create, or - to read it from stdin")}
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error { return o.run(cmd.Context(), p, args[0]) },
	}
	cmd.Flags().StringVar(&o.rootDir, "root", defaultRootDir, "root directory for Tombolo's state on this machine; must match --root of tombolo host")
	cmd.Flags().StringVar(&o.name, "name", "", "name that the certificate must be issued for; defaults to this host's current name or, on the first join, the name that the node assigns")
	cmd.Flags().StringVar(&o.proxy, "proxy", "", "HTTP proxy to connect through, as for tombolo host")
	return cmd
}

func (o *hostJoinOptions) run(ctx context.Context, p *process, invitation string) error {
	if invitation == "-" {
		text, err := io.ReadAll(io.LimitReader(p.stdin, maxInvitation))
		if err != nil {
			return fmt.Errorf("reading the token: %w", err)
		}
		invitation = string(text)
	}
	problems := checkAbsolute("root", o.rootDir)
	token, endpoint, err := join.ParseInvitation(strings.TrimSpace(invitation))
	if err != nil {
		problems = append(problems, err)
	} else if err := link.CheckConnect(endpoint); err != nil {
		problems = append(problems, err)
	}
	o.address = endpoint
	proxy, err := o.proxyURL(p.lookupEnv)
	if err := usage(append(problems, err)); err != nil {
		return err
	}
	files := joinedFiles(o.rootDir, p.clock)
	if cert, byToken := files.Joined(token); byToken && (o.name == "" || o.name == cert.Subject.CommonName) {
		return o.printResult(p, files, cert.Subject.CommonName, cert.NotAfter, "The host already joined with this token. To get a new certificate, join with a new token (tombolo token create).\n")
	}
	id, err := o.requestCertificate(ctx, files, proxy, token)
	if err != nil {
		return fmt.Errorf("joining the node at %s with token %s: %w", endpoint, token.ID, err)
	}
	if err := files.Write(ctx, id); err != nil {
		return fmt.Errorf("storing the certificate (retry with the same token): %w", err)
	}
	return o.printResult(p, files, id.Name, id.NotAfter, "")
}

// printResult prints the host's identity and the command to run next.
func (o *hostJoinOptions) printResult(p *process, files join.Files, name string, until time.Time, more string) error {
	_, err := fmt.Fprintf(p.stdout, "Joined as %s. Certificate %s is valid until %s.\n%sNext, run: %s\n",
		name, files.Pair(), formatTime(until), more, o.connectCommand())
	return err
}

// connectCommand returns the command line that connects the joined host to its node.
func (o *hostJoinOptions) connectCommand() string {
	command := "tombolo host --connect " + o.address
	if o.rootDir != defaultRootDir {
		command += " --root " + o.rootDir
	}
	return command
}

func formatTime(t time.Time) string { return t.UTC().Format("2006-01-02 15:04 MST") }

// requestCertificate sends the CSR to the node. It stores the key first, so that an unwritable root directory is detected before
// the token is consumed.
func (o *hostJoinOptions) requestCertificate(ctx context.Context, files join.Files, proxy *url.URL, token join.Token) (*join.Identity, error) {
	key, err := files.RequestKey(ctx)
	if err != nil {
		return nil, err
	}
	request, currentName := join.Request{Name: o.name, Key: key}, ""
	if current, err := files.Leaf(); err == nil && o.name == "" {
		currentName = current.Subject.CommonName
		request.Name = currentName
	}
	id, err := link.Join(ctx, o.address, proxy, token, request)
	if !errors.Is(err, join.ErrRefused) {
		return id, err
	}
	if cert, _ := files.Joined(token); cert != nil {
		return nil, fmt.Errorf("%w (this host already joined that node as %s, valid until %s: run %s; to get a new certificate, join with a new token)",
			err, cert.Subject.CommonName, formatTime(cert.NotAfter), o.connectCommand())
	}
	if currentName != "" {
		return nil, fmt.Errorf("%w (this host is currently named %s; set --name to change the name)", err, currentName)
	}
	return nil, err
}

// renewer returns the renewer for the certificate of a joined host.
func (o *connectOptions) renewer(files join.Files, certificates *link.Certificates, proxy *url.URL, logger *slog.Logger) *join.Renewer {
	return join.NewRenewer(join.RenewerOptions{Files: files, Logger: logger, Renew: func(ctx context.Context, name string) (*join.Identity, error) {
		return certificates.Renew(ctx, o.address, proxy, name)
	}})
}
