// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package vm

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strings"
	"time"

	"golang.org/x/crypto/ssh"
)

// loginTimeout bounds the setup of a connection.
const loginTimeout = 60 * time.Second

// login is root's SSH access to a machine. Client and server authenticate each other by public key.
type login struct {
	address netip.Addr
	user    ssh.Signer
	host    ssh.PublicKey
}

// newLogin generates the SSH keys for a machine, and the files that install them.
func newLogin(address netip.Addr) (login, []File, error) {
	user, _, err := newKey()
	if err != nil {
		return login{}, nil, err
	}
	host, hostPEM, err := newKey()
	if err != nil {
		return login{}, nil, err
	}
	return login{address: address, user: user, host: host.PublicKey()}, []File{
		{Path: "/etc/ssh/vm_key", Mode: 0o600, Data: hostPEM},
		{Path: "/etc/ssh/sshd_config.d/vm.conf", Data: "HostKey /etc/ssh/vm_key\nUsePAM no\nUseDNS no\n"},
		{Path: "/root/.ssh/authorized_keys", Mode: 0o600, Data: string(ssh.MarshalAuthorizedKey(user.PublicKey()))},
	}, nil
}

func newKey() (ssh.Signer, string, error) {
	_, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, "", fmt.Errorf("generating a key: %w", err)
	}
	block, err := ssh.MarshalPrivateKey(key, "")
	if err != nil {
		return nil, "", fmt.Errorf("generating a key: %w", err)
	}
	signer, err := ssh.NewSignerFromKey(key)
	if err != nil {
		return nil, "", fmt.Errorf("generating a key: %w", err)
	}
	return signer, string(pem.EncodeToMemory(block)), nil
}

// connect opens an SSH connection.
func (l login) connect(ctx context.Context) (*ssh.Client, error) {
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()
	address := net.JoinHostPort(l.address.String(), "22")
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("connecting to the machine: %w", err)
	}
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	secure, channels, requests, err := ssh.NewClientConn(conn, address, &ssh.ClientConfig{
		User: "root", Auth: []ssh.AuthMethod{ssh.PublicKeys(l.user)}, HostKeyCallback: ssh.FixedHostKey(l.host),
	})
	if err != nil {
		conn.Close()
		return nil, fmt.Errorf("logging in to the machine: %w", err)
	}
	return ssh.NewClient(secure, channels, requests), nil
}

// Run runs a shell script as root on the machine and returns its stdout. The error includes its stderr.
func (m *Machine) Run(ctx context.Context, script string) (string, error) {
	return m.run(ctx, script, nil)
}

// Put writes a file that has Data onto the machine.
func (m *Machine) Put(ctx context.Context, f File) error {
	_, err := m.run(ctx, fmt.Sprintf("install -D -m %o /dev/stdin %s", f.mode(), f.Path), strings.NewReader(f.Data))
	return err
}

func (m *Machine) run(ctx context.Context, script string, stdin io.Reader) (string, error) {
	session, err := m.session(ctx)
	if err != nil {
		return "", err
	}
	defer session.Close()
	defer context.AfterFunc(ctx, func() { session.Close() })()
	var stdout, stderr bytes.Buffer
	session.Stdin, session.Stdout, session.Stderr = stdin, &stdout, &stderr
	if err := session.Run(script); err != nil {
		if ctx.Err() != nil {
			err = context.Cause(ctx)
		}
		return stdout.String(), fmt.Errorf("running %q on %s: %w: %s", script, m.name, err, strings.TrimSpace(stderr.String()))
	}
	return stdout.String(), nil
}

// session opens a session on the shared connection, and reconnects if that is broken.
func (m *Machine) session(ctx context.Context) (*ssh.Session, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.client != nil {
		if session, err := m.client.NewSession(); err == nil {
			return session, nil
		}
		m.client.Close()
		m.client = nil
	}
	client, err := m.login.connect(ctx)
	if err != nil {
		return nil, err
	}
	m.client = client
	return client.NewSession()
}

// drop closes the connection.
func (m *Machine) drop() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.client != nil {
		m.client.Close()
		m.client = nil
	}
}
