// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package sshdial

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"

	"github.com/containerd/errdefs"
	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/agent"

	"github.com/tombolo-dev/tombolo/internal/link/pki"
	"github.com/tombolo-dev/tombolo/link/sshlink"
)

// credential is a loaded Identity.
type credential struct {
	signers []ssh.Signer
	// source names the file or agent in errors.
	source string
	close  func()
}

// readIdentity loads the keys. An agent's keys are usable until ctx is done or close is called.
func readIdentity(ctx context.Context, i sshlink.Identity) (*credential, error) {
	if i.AgentSocket != "" {
		return readAgent(ctx, i.AgentSocket)
	}
	data, err := pki.ReadFile(i.KeyFile)
	if err != nil {
		return nil, fmt.Errorf("reading --host-ssh-key-file: %w", err)
	}
	signer, err := ssh.ParsePrivateKey(data)
	if missing := (*ssh.PassphraseMissingError)(nil); errors.As(err, &missing) {
		return nil, fmt.Errorf("key %s has a passphrase: use an SSH agent or an unencrypted key: %w", i.KeyFile, errdefs.ErrInvalidArgument)
	}
	if err != nil {
		return nil, fmt.Errorf("%s is not an SSH private key: %w: %w", i.KeyFile, err, errdefs.ErrInvalidArgument)
	}
	c := &credential{signers: []ssh.Signer{signer}, source: i.KeyFile, close: func() {}}
	if i.CertFile == "" {
		return c, nil
	}
	certified, err := certify(signer, i.CertFile)
	if err != nil {
		return nil, err
	}
	c.signers, c.source = []ssh.Signer{certified}, i.CertFile
	return c, nil
}

// certify returns a signer that presents the OpenSSH certificate in file.
func certify(signer ssh.Signer, file string) (ssh.Signer, error) {
	data, err := pki.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("reading --host-ssh-cert-file: %w", err)
	}
	public, _, _, _, err := ssh.ParseAuthorizedKey(data)
	if err != nil {
		return nil, fmt.Errorf("%s is not an OpenSSH certificate: %w: %w", file, err, errdefs.ErrInvalidArgument)
	}
	certificate, ok := public.(*ssh.Certificate)
	if !ok {
		return nil, fmt.Errorf("%s is a public key, not a certificate: use the file that ends with -cert.pub: %w", file, errdefs.ErrInvalidArgument)
	}
	if !bytes.Equal(certificate.Key.Marshal(), signer.PublicKey().Marshal()) {
		return nil, fmt.Errorf("certificate %s does not match the private key: %w", file, errdefs.ErrInvalidArgument)
	}
	return ssh.NewCertSigner(certificate, signer)
}

// readAgent lists the SSH agent's keys. The connection stays open, because the agent does the signing.
func readAgent(ctx context.Context, socket string) (*credential, error) {
	conn, err := (&net.Dialer{}).DialContext(ctx, "unix", socket)
	if err != nil {
		return nil, fmt.Errorf("connecting to the SSH agent (--host-ssh-agent): %w", err)
	}
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	c := &credential{source: "the agent at " + socket, close: func() {
		stop()
		_ = conn.Close()
	}}
	if c.signers, err = agent.NewClient(conn).Signers(); err == nil && len(c.signers) == 0 {
		err = errors.New("the agent has no keys: add one with ssh-add")
	}
	if err != nil {
		c.close()
		return nil, fmt.Errorf("listing the keys of %s: %w", c.source, err)
	}
	return c, nil
}

// describe returns the fingerprints and the source of the keys.
func (c *credential) describe() string {
	var keys []string
	for _, signer := range c.signers {
		key, kind := signer.PublicKey(), "key"
		if certificate, ok := key.(*ssh.Certificate); ok {
			kind, key = fmt.Sprintf("certificate %q of the key", certificate.KeyId), certificate.Key
		}
		keys = append(keys, kind+" "+ssh.FingerprintSHA256(key))
	}
	return strings.Join(keys, ", ") + " of " + c.source
}

// remedy describes how to authorize the credential on the host.
func (c *credential) remedy() string {
	if certificate, ok := c.signers[0].PublicKey().(*ssh.Certificate); ok {
		return fmt.Sprintf("its CA must be in TrustedUserCAKeys in sshd_config, the user must be among its principals %v, and it must be currently valid", certificate.ValidPrincipals)
	}
	return "add its public key to ~/.ssh/authorized_keys on that server"
}
