// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package sshdial

import (
	"errors"
	"fmt"
	"strings"

	"golang.org/x/crypto/ssh"

	"github.com/tombolo-dev/tombolo/internal/util/safetext"
	"github.com/tombolo-dev/tombolo/link/sshlink"
)

// SSH errors can contain server-supplied text of any length. The functions in this file truncate it, so that it cannot displace
// the remedy.

// explainLogin adds the likely cause and remedy to a login error.
func explainLogin(err error, hop sshlink.Address, identity *credential) error {
	var algorithms *ssh.AlgorithmNegotiationError
	text, whole := err.Error(), err
	err = safetext.ShortError(err)
	switch {
	case strings.Contains(text, "unable to authenticate"), strings.Contains(text, "Too many authentication failures"):
		return rejection(fmt.Errorf("%s rejected the %s: %s (%w)", hop, identity.describe(), identity.remedy(), err))
	case errors.As(err, &algorithms) && strings.Contains(text, "host key"):
		return rejection(fmt.Errorf("%s offers no host key of the known or pinned types: list its keys on the host with ssh-keygen -lf /etc/ssh/ssh_host_*_key.pub (%w)", hop.HostPort(), err))
	case strings.HasSuffix(text, "EOF"), strings.Contains(text, "connection reset"):
		return fmt.Errorf("%s closed the connection during login: check that it is an SSH server and allows this client address (%w)", hop.HostPort(), err)
	default:
		return safetext.ExcerptError(whole)
	}
}

// explainJump describes a jump host's failure to forward a connection.
func explainJump(err error, via, to sshlink.Address) error {
	var refused *ssh.OpenChannelError
	err = safetext.ShortError(err)
	switch {
	case err == nil:
		return nil
	case errors.As(err, &refused) && refused.Reason == ssh.Prohibited:
		return fmt.Errorf("jump host %s does not forward to %s: set AllowTcpForwarding yes on it, and allow the target in PermitOpen or permitopen (%w)", via, to.HostPort(), err)
	default:
		return fmt.Errorf("jump host %s cannot reach %s: %w", via, to.HostPort(), err)
	}
}

// explainSession describes a failure to open a session or run a command.
func explainSession(err error) error {
	if strings.HasPrefix(err.Error(), "ssh: command ") { // this error quotes the entire script
		err = errors.New("the exec request was rejected")
	}
	return fmt.Errorf("the SSH server does not allow running a command (check MaxSessions and ForceCommand): %w", safetext.ShortError(err))
}

// knownFailures maps lower-case fragments of a remote command's output to remedies. The first entry whose fragments all occur wins.
var knownFailures = []struct {
	fragments []string
	sudo      bool // applies only with Options.Sudo
	remedy    string
}{
	{[]string{"password is required"}, true, "sudo requires a password: add to /etc/sudoers.d on the host: USER ALL=(root) NOPASSWD: ALL"},
	{[]string{"terminal is required"}, true, "sudo requires a password: add to /etc/sudoers.d on the host: USER ALL=(root) NOPASSWD: ALL"},
	{[]string{"interactive authentication is required"}, true, "sudo requires a password: add to /etc/sudoers.d on the host: USER ALL=(root) NOPASSWD: ALL"},
	{[]string{"afraid i can't do that"}, true, "the user may not use sudo: add to /etc/sudoers.d on the host: USER ALL=(root) NOPASSWD: ALL"},
	{[]string{"must have a tty"}, true, "sudo requires a terminal: add to /etc/sudoers.d on the host: Defaults:USER !requiretty"},
	{[]string{"sudo", "not found"}, true, "sudo is not installed on the host: install it, or log in as root and omit --host-ssh-sudo"},
	{[]string{"sudoers"}, true, "the user may not use sudo: add to /etc/sudoers.d on the host: USER ALL=(root) NOPASSWD: ALL"},
	{[]string{"not allowed to"}, true, "the user may not use sudo: add to /etc/sudoers.d on the host: USER ALL=(root) NOPASSWD: ALL"},
	{[]string{"sha256sum", "not found"}, false, "sha256sum is not installed on the host: install coreutils or busybox"},
	{[]string{"in use by another tombolo process"}, false, "another node or host process uses the root directory: stop it, or set a different --root-dir"},
	{[]string{"no space left"}, false, "the host's disk is full: free up space, or choose another directory with --host-ssh-cache-dir"},
	{[]string{"exec", "permission denied"}, false, "the cache directory may be mounted noexec: choose another directory with --host-ssh-cache-dir"},
	{[]string{"read-only file system"}, false, "choose a writable directory with --host-ssh-cache-dir or --root-dir"},
	{[]string{"please login as"}, false, "the host forces this command for the key: put the named user in --host, and set --host-ssh-sudo"},
	{[]string{"currently not available"}, false, "the user cannot log in: set a login shell for the user"},
}

// explainExit describes how a remote command terminated. err is the session's result, and text is the command's last output.
func explainExit(err error, text string, o Options) error {
	how := "exited"
	var exit *ssh.ExitError
	var missing *ssh.ExitMissingError
	switch {
	case errors.As(err, &exit) && exit.Signal() != "":
		how = "was killed by signal " + printable(exit.Signal())
	case errors.As(err, &exit):
		how = fmt.Sprintf("exited with status %d", exit.ExitStatus())
	case errors.As(err, &missing):
		how = "was disconnected"
	case err != nil:
		return explainSession(err)
	}
	text = printable(text)
	if text == "" {
		return fmt.Errorf("remote command %s (no output)", how)
	}
	if remedy := remedyFor(text, o); remedy != "" {
		return fmt.Errorf("remote command %s: %s; %s", how, text, remedy)
	}
	return fmt.Errorf("remote command %s: %s", how, text)
}

// explainStart describes an exit before the greeting. A lost connection causes no backoff, because the binary may be fine.
func explainStart(err error, text string, o Options) error {
	why := explainExit(err, text, o)
	if missing := (*ssh.ExitMissingError)(nil); errors.As(err, &missing) {
		return why
	}
	return backoffError{why, maxBackoff}
}

func remedyFor(text string, o Options) string {
	lower := strings.ToLower(text)
	for _, e := range knownFailures {
		found := o.Sudo || !e.sudo
		for _, word := range e.fragments {
			found = found && strings.Contains(lower, word)
		}
		if found {
			return strings.ReplaceAll(e.remedy, "USER", o.Address.User)
		}
	}
	if !o.Sudo && o.Address.User != "root" && (strings.Contains(lower, "permission denied") || strings.Contains(lower, "operation not permitted")) {
		return "root privileges are required: log in as root, or set --host-ssh-sudo"
	}
	return ""
}

// printable turns remote output into one sanitized line that is short enough for a Node condition.
func printable(text string) string {
	text = safetext.Printable(strings.ReplaceAll(strings.TrimSpace(text), "\n", "; "))
	const maxRunes = 600
	if runes := []rune(text); len(runes) > maxRunes {
		text = string(runes[:maxRunes]) + "..."
	}
	return strings.TrimSpace(text)
}
