// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/ed25519"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"sync"

	"golang.org/x/crypto/ssh"

	"github.com/tombolo-dev/tombolo/internal/link/stdio"
	"github.com/tombolo-dev/tombolo/link/sshlink"
	"github.com/tombolo-dev/tombolo/provider/hostconn"
)

// hostCommand is the first argument with which a node starts this binary on the host of an ssh:// link.
const hostCommand = "host"

// serveStdio is the host's end of an ssh:// link.
func serveStdio(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	listener, err := stdio.Listen(os.Stdin, os.Stdout, version, cancel)
	if err != nil {
		return err
	}
	var group sync.WaitGroup
	defer group.Wait()
	return newServer(&group, nil).Serve(ctx, listener)
}

// connectSSH connects through an OpenSSH server, which runs until ctx is done.
func connectSSH(ctx context.Context, group *sync.WaitGroup, s shape, dir string) (*hostconn.Connection, error) {
	login, err := user.Current()
	if err != nil {
		return nil, err
	}
	address, err := freeAddress(ctx)
	if err != nil {
		return nil, err
	}
	o := hostconn.Options{Target: "ssh://" + login.Username + "@" + address, Version: version}
	if o.SSH, err = startSSH(ctx, group, address, dir); err != nil {
		return nil, err
	}
	// The binary is uploaded before the link is shaped, because the upload would be slow afterwards.
	first, err := hostconn.Connect(o)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(awaitHost(ctx, first), first.Close(ctx)); err != nil {
		return nil, err
	}
	if address, err = s.relay(ctx, group, address); err != nil {
		return nil, err
	}
	o.Target = "ssh://" + login.Username + "@" + address
	return hostconn.Connect(o)
}

// startSSH generates a key, and starts a server that lets the current user log in with it.
func startSSH(ctx context.Context, group *sync.WaitGroup, address, dir string) (login hostconn.SSH, err error) {
	hostKey, loginKey := filepath.Join(dir, "host_key"), filepath.Join(dir, "login_key")
	fingerprint, err := makeKey(hostKey)
	if err != nil {
		return login, err
	}
	if _, err := makeKey(loginKey); err != nil {
		return login, err
	}
	args := []string{"-D", "-e", "-f", os.DevNull}
	for _, option := range []string{
		"ListenAddress=" + address, "HostKey=" + hostKey, "AuthorizedKeysFile=" + loginKey + ".pub",
		"LogLevel=ERROR", "PidFile=none", "UsePAM=no", "StrictModes=no", "PasswordAuthentication=no", "KbdInteractiveAuthentication=no",
	} {
		args = append(args, "-o", option)
	}
	server := exec.CommandContext(ctx, "sshd", args...)
	if os.Geteuid() == 0 {
		// As root, sshd needs a directory and a user that only its package creates.
		script := `getent passwd sshd >/dev/null || {
			{ cat /etc/passwd; echo sshd:x:65534:65534::/run/sshd:/bin/false; } >/run/passwd && mount --bind /run/passwd /etc/passwd
		} && exec sshd "$@"`
		if isolated() {
			server = exec.CommandContext(ctx, "sh", append([]string{"-c", script, "sh"}, args...)...)
		} else {
			script = "mount -t tmpfs tmpfs /run && mkdir /run/sshd || exit\n" + script
			server = exec.CommandContext(ctx, "unshare", append([]string{"--mount", "sh", "-c", script, "sh"}, args...)...)
		}
	}
	server.Stderr = os.Stderr
	if err := server.Start(); err != nil {
		return login, fmt.Errorf("starting sshd: %w", err)
	}
	group.Go(func() { _ = server.Wait() })
	return hostconn.SSH{
		HostKeys: sshlink.HostKeys{Pinned: []string{fingerprint}},
		Identity: sshlink.Identity{KeyFile: loginKey},
		CacheDir: filepath.Join(dir, "cache"),
	}, nil
}

// makeKey writes a key and its public key, and returns its fingerprint.
func makeKey(file string) (fingerprint string, err error) {
	_, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		return "", err
	}
	signer, err := ssh.NewSignerFromKey(private)
	if err != nil {
		return "", err
	}
	block, err := ssh.MarshalPrivateKey(private, "")
	if err != nil {
		return "", err
	}
	return ssh.FingerprintSHA256(signer.PublicKey()), errors.Join(
		os.WriteFile(file, pem.EncodeToMemory(block), 0o600),
		os.WriteFile(file+".pub", ssh.MarshalAuthorizedKey(signer.PublicKey()), 0o644))
}
