// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tombolo-dev/tombolo/internal/host"
)

type logFunc func(ctx context.Context, req host.LogRequest, stdout, stderr io.Writer) error

func (f logFunc) ReadLog(ctx context.Context, req host.LogRequest, stdout, stderr io.Writer) error {
	return f(ctx, req, stdout, stderr)
}

// followLog returns the output of ReadLog, which ends with the error.
func (r *rig) followLog(ctx context.Context, req host.LogRequest) io.Reader {
	reader, writer := io.Pipe()
	go func() { writer.CloseWithError(r.ReadLog(ctx, req, writer)) }()
	return reader
}

func TestLogKeepsEveryLineAcrossReplacedLinks(t *testing.T) {
	for _, request := range []host.LogRequest{
		{Path: "/0.log", ContainerID: "c", Follow: true, Timestamps: true, LimitBytes: 9, Since: time.Unix(7, 8)},
		{Path: "/0.log", Follow: true, TailLines: -1, LimitBytes: -1},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := newRig(t)
			var want, got bytes.Buffer
			r.readLog = func(_ context.Context, req host.LogRequest, stdout, stderr io.Writer) error {
				if diff := cmp.Diff(request, req); diff != "" {
					t.Errorf("the host got another request:\n%s", diff)
				}
				for i := range 20_000 {
					_, _ = fmt.Fprintln(io.MultiWriter(&want, stdout), i, strings.Repeat("x", i%200))
					_, _ = fmt.Fprintln(io.MultiWriter(&want, stderr), i)
				}
				return nil
			}
			r.startHost()
			log := r.followLog(t.Context(), request)
			for range 3 {
				if _, err := io.CopyN(&got, log, 300_000); err != nil {
					t.Fatal(err)
				}
				r.reconnect()
			}
			if _, err := io.Copy(&got, log); err != nil || !bytes.Equal(got.Bytes(), want.Bytes()) {
				t.Errorf("got %d of %d bytes, or other bytes: %v", got.Len(), want.Len(), err)
			}
		})
	}
}

func TestInterruptedLogReturnsAnError(t *testing.T) {
	for name, interrupt := range map[string]func(r *rig, cancel context.CancelFunc){
		"the host process stops":       func(r *rig, _ context.CancelFunc) { r.service.Close() },
		"the host process is replaced": func(r *rig, _ context.CancelFunc) { r.startHost() },
		"the link times out":           func(r *rig, _ context.CancelFunc) { r.server.Stop() },
		"the client disconnects":       func(_ *rig, cancel context.CancelFunc) { cancel() },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRig(t)
				released := make(chan struct{})
				r.readLog = func(ctx context.Context, _ host.LogRequest, stdout, _ io.Writer) error {
					defer close(released)
					_, _ = io.WriteString(stdout, "1")
					<-ctx.Done()
					return ctx.Err()
				}
				r.startHost()
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				log := r.followLog(ctx, host.LogRequest{Follow: true})
				if _, err := log.Read(make([]byte, 1)); err != nil {
					t.Fatal(err)
				}
				interrupt(r, cancel)
				if _, err := io.ReadAll(log); err == nil || errors.Is(err, errLogUnreadable) {
					t.Errorf("the log ended with %v", err)
				}
				<-released
			})
		})
	}
}

func TestUnreadableLogReturnsItsLinesAndAnError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		r.readLog = func(_ context.Context, _ host.LogRequest, stdout, _ io.Writer) error {
			_, _ = io.WriteString(stdout, "1\n")
			return errors.New("bad sector")
		}
		r.startHost()
		if got, err := io.ReadAll(r.followLog(t.Context(), host.LogRequest{Follow: true})); string(got) != "1\n" || !errors.Is(err, errLogUnreadable) {
			t.Errorf("got %q, %v", got, err)
		}
	})
}
