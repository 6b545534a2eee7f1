// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package link

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"slices"
	"syscall"
	"time"

	"github.com/containerd/errdefs"

	"github.com/tombolo-dev/tombolo/link/join"
	"github.com/tombolo-dev/tombolo/link/reverse"
)

// On a reverse link the host is the TLS client but still the gRPC server. Key usages follow the gRPC roles on every kind of link:
// ServerAuth for a host and ClientAuth for a node, so that neither can impersonate the other.

// newReverse starts listening for the host.
func newReverse(o Options, t *tracker) (*reverse.Acceptor, error) {
	listener, err := Listen(context.Background(), o.Listen)
	if err != nil {
		return nil, fmt.Errorf("listening for the host on %s (--listen): %w", o.Listen, err)
	}
	t.trying = "waiting for " + t.target
	t.setWaiting(fmt.Errorf("the host has not connected to %s yet (tombolo host --connect)", listener.Addr()))
	options := reverse.Options{
		Listener: listener, Name: o.Target.Address, TLS: o.Certificates.acceptConfig(o.Desk), Explain: o.Certificates.explainHost,
		Refused: t.refused, Logger: o.Logger, Registerer: o.Registerer,
	}
	if o.Desk != nil {
		options.Check, options.Until, options.Others = o.Desk.Check, o.Desk.Until, map[string]func(context.Context, *tls.Conn){join.Protocol: o.Desk.Serve}
	}
	return reverse.Listen(options), nil
}

// acceptConfig returns the node's TLS server configuration for a reverse link. It does not verify the host's name. With a join
// server, peers that use the join protocol need no certificate.
func (c *Certificates) acceptConfig(joinServer *join.Server) *tls.Config {
	base := &tls.Config{
		MinVersion:             tls.VersionTLS13,
		NextProtos:             []string{reverse.Protocol},
		ClientAuth:             tls.RequireAnyClientCert, // VerifyConnection verifies it, with usage ServerAuth
		SessionTicketsDisabled: true,
	}
	config := base.Clone()
	config.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		id := c.current()
		each := base.Clone()
		each.Certificates = []tls.Certificate{id.certificate}
		each.VerifyConnection = reverse.VerifyPeer(reverse.Protocol, x509.ExtKeyUsageServerAuth, id.caPool, time.Time{})
		if joinServer == nil || !slices.Contains(hello.SupportedProtos, join.Protocol) {
			return each, nil
		}
		verify := reverse.VerifyPeer(join.Protocol, x509.ExtKeyUsageServerAuth, id.caPool, time.Time{})
		each.NextProtos, each.ClientAuth, each.Certificates = []string{join.Protocol}, tls.RequestClientCert, []tls.Certificate{joinServer.Introduce(id.certificate)}
		each.VerifyConnection = func(state tls.ConnectionState) error {
			if len(state.PeerCertificates) == 0 {
				return nil // the join server requires a token instead
			}
			return verify(state)
		}
		return each, nil
	}
	return config
}

// hostConfig returns the host's TLS client configuration for one handshake with an allowed node. serverName is sent as SNI for
// routing, and is not verified.
func (c *Certificates) hostConfig(protocol, serverName string, nodes Nodes) *tls.Config {
	id := c.current()
	return &tls.Config{
		MinVersion:         tls.VersionTLS13,
		NextProtos:         []string{protocol},
		ServerName:         serverName,
		Certificates:       []tls.Certificate{id.certificate},
		InsecureSkipVerify: true, //nolint:gosec // VerifyConnection verifies the certificate, with usage ClientAuth
		VerifyConnection:   nodes.after(reverse.VerifyPeer(protocol, x509.ExtKeyUsageClientAuth, id.caPool, id.certificate.Leaf.NotBefore)),
	}
}

// explainHost describes a failed handshake with a host, including the remedy.
func (c *Certificates) explainHost(err error) string {
	why := rejectionReason(err)
	switch {
	case isUnverified(err):
		why += fmt.Sprintf(" (the host needs a certificate from the CA in %s, issued with tombolo pki host)", cmp.Or(c.files.Names.CA, c.files.CAFile))
	case isAlert(err):
		why += fmt.Sprintf(" (the host rejected this node; check that its --client-ca-file contains the CA of %s, and that its --node-name, if set, lists that certificate's name)", cmp.Or(c.files.Names.Cert, c.files.CertFile))
	}
	return why
}

// explainNode describes a failed handshake with a node, including the remedy.
func (c *Certificates) explainNode(err error) error {
	switch {
	case isUnverified(err):
		return fmt.Errorf("%s (the node needs a certificate from the CA in %s, issued with tombolo pki node)", rejectionReason(err), cmp.Or(c.files.Names.CA, c.files.CAFile))
	case isAlert(err):
		return fmt.Errorf("%w (check that the address is the --listen address of tombolo node --host reverse://…)", err)
	case errors.Is(err, io.EOF), errors.Is(err, syscall.ECONNRESET):
		return fmt.Errorf("%w: the connection was closed during the TLS handshake (check that the node is running behind any proxy or load balancer)", err)
	}
	return errors.New(rejectionReason(err))
}

// explainGreeting interprets an error from reading the greeting, which is when TLS 1.3 reports a rejected client certificate.
func (c *Certificates) explainGreeting(err error) error {
	if isAlert(err) {
		return fmt.Errorf("the node refused our certificate: %w (check that %s is valid and issued by the CA in the node's --host-ca-file; see the node's log)", err, cmp.Or(c.files.Names.Cert, c.files.CertFile))
	}
	return err
}

func isUnverified(err error) bool {
	unverified := (*tls.CertificateVerificationError)(nil)
	return errors.As(err, &unverified)
}

// CheckConnect validates a node's host:port. Errors are InvalidArgument.
func CheckConnect(address string) error {
	if _, err := ParseTarget(SchemeTLS + "://" + address); err != nil {
		return fmt.Errorf("%q: must be the node's host:port, with a port from 1 to 65535: %w", address, errdefs.ErrInvalidArgument)
	}
	return nil
}
