// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/host/hostpb"
	"github.com/tombolo-dev/tombolo/internal/ratelog"
)

const (
	// leaderHeader is where a node says in each call which one it is, such as "node edge-1 of cluster 1234".
	leaderHeader = "tombolo-node"
	// processHeader is where a process of that node says which one it is, by a word that it has made up. Earlier versions do not.
	processHeader = "tombolo-process"
	// leadSilence is for how long the node that leads a host may be silent before another one may lead it. A process that takes the
	// place of the former one has the same name, and need not wait.
	leadSilence = time.Minute
	// maxLeader bounds what a node says of itself.
	maxLeader = 400
	// maxProcesses is how many processes of a node are known. The one that was silent for longest is forgotten first.
	maxProcesses = 8
)

// lead lets one node lead a host, and of its processes the one that came last. Two nodes would work against each other where a host has
// something once for all pods: the weights of classes of pods, the list of images in use, the free space. Two processes of one node would do
// so with each pod: the cluster replaces a process that it does not hear of, which may still reach the host and know nothing of what was
// deleted since. Callers that do not say who they are, because they only look, are never in the way.
type lead struct {
	file    string // has the leader, and since when it is awaited, for the next start; "" for none
	clock   clock.PassiveClock
	logger  *slog.Logger
	refusal *ratelog.Logger

	mu      sync.Mutex
	leader  string
	from    string // its address, "" if it has not called since this process started
	heard   time.Time
	awaited bool // the file says that it has not called since the host started
	// processes are those of the leader, the one that came last first. None leads beside one that came later.
	processes []*caller
	leads     string // the process that does
	refused   string // the last one that was refused, and told of
}

// caller is a process of a node, by the word that it has made up.
type caller struct {
	id    string
	heard time.Time
}

// newLead begins with the leader that the file tells of, as if it had been heard when the host started: it may not have noticed yet that the
// host is there again. Where the host has started several times since, the first one counts.
func newLead(file string, clk clock.PassiveClock, logger *slog.Logger) *lead {
	l := &lead{file: file, clock: clk, logger: logger, refusal: ratelog.New(logger, clk)}
	if file == "" {
		return l
	}
	known, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		logger.Warn("it is not known which node led this host", "error", err)
	}
	lines := append(strings.Split(string(known), "\n"), "", "", "") // earlier versions wrote fewer
	if lines[0] == "" {
		return l
	}
	l.leader, l.heard, l.awaited, l.leads = lines[0], clk.Now(), true, lines[3]
	for id := range strings.FieldsSeq(lines[2]) {
		l.processes = append(l.processes, &caller{id, l.heard})
	}
	if first, err := time.Parse(time.RFC3339, lines[1]); err == nil && first.Before(l.heard) {
		l.heard = first
		return l
	}
	l.keep()
	return l
}

// keep writes down who leads.
func (l *lead) keep() {
	if l.file == "" {
		return
	}
	since := ""
	if l.awaited {
		since = l.heard.UTC().Format(time.RFC3339)
	}
	ids := make([]string, len(l.processes))
	for i, p := range l.processes {
		ids[i] = p.id
	}
	text := l.leader + "\n" + since + "\n" + strings.Join(ids, " ") + "\n" + l.leads + "\n"
	next := l.file + ".new"
	err := os.WriteFile(next, []byte(text), 0o600)
	if err == nil {
		err = os.Rename(next, l.file)
	}
	if err != nil {
		l.logger.Warn("when this host starts anew, another node may lead it", "error", err)
	}
}

// describe says which node leads, and where it is.
func (l *lead) describe() string {
	if l.from == "" {
		return l.leader + ", which has not called since the host started,"
	}
	return l.leader + ", from " + l.from + ","
}

// allow says whether a caller may have its call. Refused is like not reached: it says nothing of pods.
func (l *lead) allow(ctx context.Context, method string) error {
	names := metadata.ValueFromIncomingContext(ctx, leaderHeader)
	if len(names) == 0 || method == hostpb.HostService_Hello_FullMethodName {
		return nil
	}
	name, process := nameOf(names[0][:min(len(names[0]), maxLeader)], certifiedName(ctx)), ""
	if ids := metadata.ValueFromIncomingContext(ctx, processHeader); len(ids) > 0 {
		process = ids[0][:min(len(ids[0]), maxLeader)]
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	now := l.clock.Now()
	if l.leader != "" && now.Sub(l.heard) < leadSilence {
		if err := l.refuse(ctx, name, process); err != nil {
			return err
		}
	}
	l.from, l.heard = address(ctx), now
	former := l.leader
	if name != former {
		l.logger.Info("this host is led by another node", "node", name, "from", l.from, "former", former)
		l.leader, l.processes, l.leads = name, nil, ""
	}
	if !l.take(process) && name == former && !l.awaited {
		return nil
	}
	l.awaited, l.refused = false, ""
	l.keep()
	return nil
}

// refuse returns why a caller may not lead, nil if it leads or may take the place of another process of its node.
func (l *lead) refuse(ctx context.Context, name, process string) error {
	place := l.place(process)
	switch {
	case name != l.leader:
		l.tellRefused(ctx, name, process, "another node wants to lead this host, and is refused")
		return status.Errorf(codes.Unavailable,
			"this host is led by %s and not by %s: stop one of the two, or give it a host of its own; the host takes another node when the one that leads it was silent for %s",
			l.describe(), name, leadSilence)
	case place > l.place(l.leads):
		l.processes[place].heard = l.clock.Now()
		l.tellRefused(ctx, name, process, "a process that another one of its node has replaced wants to lead this host, and is refused")
		return status.Errorf(codes.Unavailable,
			"another process of %s has taken the place of this one: stop one of the two; the host takes this one again when the other was silent for %s",
			l.describe(), leadSilence)
	}
	return nil
}

// tellRefused logs a refusal, unless it is of the same caller as the last one.
func (l *lead) tellRefused(ctx context.Context, name, process, what string) {
	if who := name + " " + process; l.refused != who {
		l.refused = who
		l.refusal.Warn(what, "node", name, "from", address(ctx), "leader", l.leader, "leader_from", l.from)
	}
}

// place is how many processes of the leader came after one, -1 if it is not known.
func (l *lead) place(id string) int {
	return slices.IndexFunc(l.processes, func(p *caller) bool { return p.id == id })
}

// take lets a process of the leader lead, and says whether that is news. One that does not say which one it is changes nothing.
func (l *lead) take(id string) bool {
	if id == "" {
		return false
	}
	place := l.place(id)
	if place < 0 {
		if place = 0; len(l.processes) == maxProcesses {
			silent := l.processes[len(l.processes)-1] // of several, as after a restart, the one that came first
			for _, p := range slices.Backward(l.processes) {
				if p.heard.Before(silent.heard) {
					silent = p
				}
			}
			l.processes = slices.DeleteFunc(l.processes, func(p *caller) bool { return p == silent })
		}
		l.processes = slices.Insert(l.processes, 0, &caller{id: id})
	}
	l.processes[place].heard = l.clock.Now()
	news := l.leads != id
	l.leads = id
	return news
}

// nameOf is the name of a node that says what it is called, and shows a certificate of a name, "" if it shows none. No name is that of a
// node with another certificate.
func nameOf(said, certified string) string {
	if certified == "" || said == "node "+certified || strings.HasPrefix(said, "node "+certified+" of ") {
		return said
	}
	return fmt.Sprintf("%s (by its certificate; it says %q)", certified, said)
}

func address(ctx context.Context) string {
	if from, ok := peer.FromContext(ctx); ok {
		return from.Addr.String()
	}
	return "somewhere"
}

// introduce adds to each call which node makes it, once that is known, and which process of it: one has one connection for all its life.
func introduce(node func() string) []grpc.DialOption {
	if node == nil {
		return nil
	}
	process := rand.Text()
	with := func(ctx context.Context) context.Context {
		if name := node(); name != "" {
			ctx = metadata.AppendToOutgoingContext(ctx, leaderHeader, name, processHeader, process)
		}
		return ctx
	}
	return []grpc.DialOption{
		grpc.WithChainUnaryInterceptor(func(ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, invoke grpc.UnaryInvoker, opts ...grpc.CallOption) error {
			return invoke(with(ctx), method, req, reply, cc, opts...)
		}),
		grpc.WithChainStreamInterceptor(func(ctx context.Context, desc *grpc.StreamDesc, cc *grpc.ClientConn, method string, open grpc.Streamer, opts ...grpc.CallOption) (grpc.ClientStream, error) {
			return open(with(ctx), desc, cc, method, opts...)
		}),
	}
}
