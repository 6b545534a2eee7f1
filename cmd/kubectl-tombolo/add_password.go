// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/term"
)

// passwordReader reads the passwords for sudo. It remembers none, so that one machine does not get the password of another.
type passwordReader struct {
	// terminal is the descriptor of stdin, or -1 if that is no terminal.
	terminal int
	lines    *bufio.Reader
	prompts  io.Writer
	// last is the destination of the previous read.
	last string
}

func newPasswordReader(stdin io.Reader, prompts io.Writer) *passwordReader {
	r := &passwordReader{terminal: -1, lines: bufio.NewReader(stdin), prompts: prompts}
	if file, ok := stdin.(*os.File); ok && term.IsTerminal(int(file.Fd())) {
		r.terminal = int(file.Fd())
	}
	return r
}

// read returns one password. A read cannot be interrupted, so after ctx is canceled, the reader must not be used again.
func (r *passwordReader) read(ctx context.Context, destination string) (string, error) {
	if r.terminal >= 0 {
		state, err := term.GetState(r.terminal)
		if err != nil {
			return "", fmt.Errorf("reading the password for sudo: %w", err)
		}
		fmt.Fprintf(r.prompts, "[sudo] password for %s: ", destination)
		defer func() {
			_ = term.Restore(r.terminal, state) // an abandoned read leaves the echo off
			fmt.Fprintln(r.prompts)
		}()
	} else if destination == r.last { // the next line is for another machine
		return "", errors.New("sudo rejected the password from stdin")
	}
	r.last = destination
	var password string
	done := make(chan error, 1)
	go func() {
		var err error
		password, err = r.readLine()
		done <- err
	}()
	select {
	case err := <-done:
		return password, err
	case <-ctx.Done():
		return "", context.Cause(ctx)
	}
}

func (r *passwordReader) readLine() (string, error) {
	if r.terminal >= 0 {
		password, err := term.ReadPassword(r.terminal)
		if err != nil {
			return "", fmt.Errorf("reading the password for sudo: %w", err)
		}
		return string(password), nil
	}
	line, err := r.lines.ReadString('\n')
	if err != nil && line == "" {
		return "", errors.New("sudo needs a password: run the command in a terminal, or write the password to its stdin")
	}
	return strings.TrimRight(line, "\r\n"), nil
}
