// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/tombolo-dev/tombolo/test/terminal"
)

func TestPasswordPromptHidesInputAndRestoresTerminal(t *testing.T) {
	keyboard, stdin := terminal.Open(t)
	var prompts strings.Builder
	reader := newPasswordReader(stdin, &prompts)
	// The abandoned read uses its descriptor after the test, so that descriptor stays open and cannot be reused.
	var err error
	reader.terminal, err = unix.FcntlInt(uintptr(reader.terminal), unix.F_DUPFD_CLOEXEC, 0)
	must(t, err)
	echoes := func() bool {
		state, err := unix.IoctlGetTermios(reader.terminal, unix.TCGETS)
		return err != nil || state.Lflag&unix.ECHO != 0
	}
	whenHidden := func(act func()) {
		if wait.PollUntilContextCancel(t.Context(), time.Millisecond, true, func(context.Context) (bool, error) { return !echoes(), nil }) == nil {
			act()
		}
	}

	go whenHidden(func() { fmt.Fprintln(keyboard, "pass word") })
	if password, err := reader.read(t.Context(), "ada@edge"); err != nil || password != "pass word" || !strings.Contains(prompts.String(), "ada@edge") {
		t.Fatalf("the prompt %q returned %q: %v", &prompts, password, err)
	}
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	go whenHidden(interrupt)
	if _, err := reader.read(ctx, "ada@edge"); !errors.Is(err, context.Canceled) || !echoes() {
		t.Errorf("after an interrupt, the error is %v and the echo is %t", err, echoes())
	}
}
