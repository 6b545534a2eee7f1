// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package rootshell

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"
)

const (
	promptMarker = "tombolo-sudo-prompt"
	readyMarker  = "tombolo-root-shell"

	// bootstrap replaces the remote shell by one of root. A shell may read ahead, so nothing is sent until a marker requests it. The
	// newline in sudo's prompt makes that marker a complete line.
	bootstrap = `shell='echo; echo ` + readyMarker + `; exec sh'; [ "$(id -u)" != 0 ] || eval "$shell"; ` +
		`command -v sudo >/dev/null || { echo 'sudo is not installed' >&2; exit 1; }; ` +
		`exec sudo -S -p '` + promptMarker + "\n" + `' sh -c "$shell"` + "\n"

	// sshFailed is the exit status with which ssh reports its own errors.
	sshFailed = 255
	// maxLineBytes is the length at which a line is truncated.
	maxLineBytes = 64 << 10
	// pipeGrace limits the wait for output after ssh has exited, because a ControlMaster or a ProxyCommand may keep the pipes open.
	pipeGrace = time.Second
)

// Session is one run of a script. Its functions are not called concurrently.
type Session struct {
	// Destination is [user@]host, ssh://[user@]host[:port], or a name from ssh_config.
	Destination string
	// Options are arguments of ssh. They take precedence over the Session's keepalive interval.
	Options []string
	// Password is called each time that sudo prompts.
	Password func() (string, error)
	// Script is called once the root shell runs. The script's commands find stdin at its end.
	Script func() (string, error)
	// Stdout and Stderr receive each non-empty line, without its line ending. The text is not trusted.
	Stdout, Stderr func(line string)
}

// CheckDestination rejects what ssh could mistake for an option, or could pass to a ProxyCommand as shell syntax.
func CheckDestination(destination string) error {
	name := strings.TrimPrefix(destination, "ssh://")
	host := name[strings.LastIndex(name, "@")+1:]
	unsafe := func(r rune) bool { return !unicode.IsPrint(r) || strings.ContainsRune(" '\"`$;&|<>(){}", r) }
	if host == "" || name[0] == '-' || host[0] == '-' || strings.ContainsFunc(name, unsafe) {
		return fmt.Errorf("invalid destination %q: must be [USER@]HOST or ssh://[USER@]HOST[:PORT], and must not start with \"-\"", destination)
	}
	return nil
}

// Run returns nil if the script exits with status 0. Canceling ctx closes the connection, which does not stop the script until it
// next writes output.
func (s Session) Run(ctx context.Context) error {
	if err := CheckDestination(s.Destination); err != nil {
		return err
	}
	ctx, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	args := slices.Concat([]string{"-T", "-o", "RemoteCommand=none"}, s.Options, []string{"-o", "ServerAliveInterval=15", "--", s.Destination, "sh"})
	cmd := exec.CommandContext(ctx, "ssh", args...) //nolint:gosec // the arguments are the user's own
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	c := &conversation{Session: s, stdin: stdin, abort: abort}
	stdout, stderr := &lineWriter{lock: &c.lock, handle: c.onStdout}, &lineWriter{lock: &c.lock, handle: c.onStderr}
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = stdout, stderr, pipeGrace
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("starting ssh (install an OpenSSH client if there is none): %w", err)
	}
	_, _ = io.WriteString(stdin, bootstrap) // if ssh has exited, its status is the better error
	err = cmd.Wait()
	stdout.flush()
	stderr.flush()

	exit, exited := errors.AsType[*exec.ExitError](err)
	switch {
	case c.started && (err == nil || errors.Is(err, exec.ErrWaitDelay)):
		return nil
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case exited && exit.ExitCode() == sshFailed:
		return fmt.Errorf("ssh failed: %s", c.reason(err))
	case !c.started:
		return fmt.Errorf("no root shell started (%s): log in as root or as a user who may run any command with sudo", c.reason(err))
	}
	return errors.New(c.reason(err))
}

// conversation responds to the markers in a Session's output.
type conversation struct {
	Session
	stdin io.WriteCloser
	abort context.CancelCauseFunc

	lock      sync.Mutex
	started   bool
	lastError string
}

func (c *conversation) onStdout(line string) {
	if c.started || line != readyMarker {
		c.Stdout(line)
		return
	}
	c.lastError = ""
	c.started = c.send(c.Script)
	if c.started {
		_ = c.stdin.Close()
	}
}

func (c *conversation) onStderr(line string) {
	if !c.started && strings.HasSuffix(line, promptMarker) {
		c.send(c.Password)
		return
	}
	c.lastError = line
	c.Stderr(line)
}

// send writes one input, or ends the Session if there is none.
func (c *conversation) send(input func() (string, error)) (sent bool) {
	text, err := input()
	if err != nil {
		c.abort(err)
		return false
	}
	_, _ = io.WriteString(c.stdin, text+"\n") // if ssh has exited, its status is the better error
	return true
}

// reason returns the last line on stderr, which usually states why a command failed.
func (c *conversation) reason(exit error) string {
	switch {
	case c.lastError != "":
		return strings.TrimPrefix(c.lastError, "Error: ")
	case exit != nil:
		return exit.Error()
	}
	return "the remote command exited without an error"
}

// lineWriter splits a stream at newlines and carriage returns.
type lineWriter struct {
	lock    *sync.Mutex
	handle  func(line string)
	partial bytes.Buffer
}

func (w *lineWriter) Write(data []byte) (int, error) {
	for _, b := range data {
		if b == '\n' || b == '\r' {
			w.flush()
		} else if w.partial.Len() < maxLineBytes {
			w.partial.WriteByte(b)
		}
	}
	return len(data), nil
}

func (w *lineWriter) flush() {
	w.lock.Lock()
	defer w.lock.Unlock()
	if w.partial.Len() > 0 {
		w.handle(w.partial.String())
		w.partial.Reset()
	}
}
