// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package connholder

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"slices"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/cri"
	"github.com/tombolo-dev/tombolo/internal/ratelog"
)

// Self is the file of the running program, also after another one was put in its place.
const Self = "/proc/self/exe"

// Options are what a Heir needs.
type Options struct {
	// Socket is the container runtime's.
	Socket string
	// Program is the file of a program that calls Main when it is started as Name. Default: there is no heir, and calls end with this process.
	Program string
	// Observer is told of the commands. Default: none.
	Observer cri.Observer
	Clock    clock.WithTicker
	// Logger is told if there is no heir. Default: none.
	Logger *slog.Logger
}

// Heir is the other process, as this one has it. It is started when it is first needed, and again if it has ended.
type Holder struct {
	socket  string
	program string
	observe cri.Observer
	clock   clock.WithTicker
	log     *ratelog.Logger

	underWay sync.WaitGroup

	mu     sync.Mutex
	closed bool
	serial uint64
	calls  map[uint64]*call // those that are under way
	left   bool             // some go on without this process
	child  *child           // nil while there is none
	unsaid []will           // what the other process is still to learn
}

// New returns a Heir for the runtime that listens on a socket.
func New(o Options) *Holder {
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Clock == nil {
		o.Clock = clock.RealClock{}
	}
	return &Holder{socket: o.Socket, program: o.Program, observe: o.Observer, clock: o.Clock, log: ratelog.New(o.Logger, o.Clock), calls: map[uint64]*call{}}
}

// ExecSync runs a command in a container, which goes on when this process ends. Its answer is in the file then, once nobody has that file
// open any more. The error has the class that a cri.Client gives it.
func (h *Holder) ExecSync(ctx context.Context, id string, command []string, answer *os.File) (*runtimeapi.ExecSyncResponse, error) {
	resp, err := cri.NewClient(commandConn{heir: h, answer: answer}, cri.ClientOptions{Observer: h.observe, Clock: h.clock}).ExecSync(ctx, id, command, 0)
	if err != nil || answer == nil {
		return resp, err
	}
	if message, err := proto.Marshal(resp); err == nil { // the other process cannot get it any more
		_ = writeAnswer(answer, message)
	}
	return resp, nil
}

type commandConn struct {
	grpc.ClientConnInterface // nil: nothing else is called on it
	heir                     *Holder
	answer                   *os.File
}

// Invoke makes a unary call.
func (c commandConn) Invoke(ctx context.Context, method string, args, reply any, opts ...grpc.CallOption) error {
	return c.heir.invoke(ctx, c.answer, method, args, reply, opts...)
}

// Close leaves the calls that are under way to the other process, which ends if there are none. None may be made any more.
func (h *Holder) Close() {
	h.mu.Lock()
	h.closed = true
	left := slices.Collect(maps.Values(h.calls))
	h.mu.Unlock()
	for _, c := range left {
		c.leave()
	}
	h.underWay.Wait()
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.child != nil {
		h.child.release(h.left)
		h.child = nil
	}
}

// tell has the other process know of a call. Without it, the call ends with this process.
func (h *Holder) tell(w will, fds ...int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.child != nil {
		err := h.say(w, fds...)
		if err == nil {
			return
		}
		if !errors.Is(err, unix.EPIPE) && !errors.Is(err, unix.ECONNRESET) {
			h.log.Warn("the process that finishes what this one leaves does not read", "error", err)
			return
		}
		h.child.release(false)
		h.child, h.unsaid = nil, nil
	}
	if w.Over || h.program == "" {
		return
	}
	c, err := startChild(h.program)
	if err == nil {
		h.child = c
		err = w.send(c.socket, fds...)
	}
	if err != nil {
		h.log.Warn("no process finishes what this one leaves: containers that start, and hooks that run, end with this process", "error", err)
	}
}

// say sends a packet after those that did not get through. That a call has ended has to, or it would be kept for ever.
func (h *Holder) say(w will, fds ...int) error {
	for len(h.unsaid) > 0 {
		if err := h.unsaid[0].send(h.child.socket); err != nil {
			return h.postpone(w, err)
		}
		h.unsaid = h.unsaid[1:]
	}
	return h.postpone(w, w.send(h.child.socket, fds...))
}

func (h *Holder) postpone(w will, err error) error {
	if err != nil && w.Over {
		h.unsaid = append(h.unsaid, w)
	}
	return err
}

// child is the other process, and this end of the socket to it.
type child struct {
	process *os.Process
	socket  int
}

func startChild(program string) (*child, error) {
	ends, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("making a socket: %w", err)
	}
	theirs := os.NewFile(uintptr(ends[1]), "heir")
	defer func() { _ = theirs.Close() }()
	null, err := os.OpenFile(os.DevNull, os.O_RDWR, 0)
	if err != nil {
		return nil, errors.Join(err, unix.Close(ends[0]))
	}
	defer func() { _ = null.Close() }()
	process, err := os.StartProcess(program, []string{Name}, &os.ProcAttr{
		Dir: "/", Env: append(os.Environ(), "GOMAXPROCS=1"), Files: []*os.File{null, null, null, theirs},
		Sys: &syscall.SysProcAttr{Setsid: true}, // what ends a terminal or a login does not end it
	})
	if err != nil {
		return nil, errors.Join(err, unix.Close(ends[0]))
	}
	return &child{process: process, socket: ends[0]}, nil
}

// release leaves the process alone that has something to finish, and ends any other.
func (c *child) release(busy bool) {
	_ = unix.Close(c.socket)
	if busy {
		_ = c.process.Release()
		return
	}
	_ = c.process.Kill()
	_, _ = c.process.Wait()
}
