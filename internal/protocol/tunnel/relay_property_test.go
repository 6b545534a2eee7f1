// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

var (
	firstSeed = flag.Uint64("seed", 1, "the seed of the first random transfer")
	seeds     = flag.Uint64("seeds", 300, "the number of random transfers, which all run at once")
)

// ending is how the sender of a transfer ends.
type ending string

const (
	halfCloses       ending = "half-closes"
	closes           ending = "closes" // the kernel sends a reset if data is unread
	resets           ending = "resets"
	isDeleted        ending = "is deleted"
	exitsThenDeleted ending = "half-closes and is deleted"
)

// transfer is a random use of a connection. The sender ends it, and the receiver sends a reply at the same time.
type transfer struct {
	tunnels         int
	serverSends     bool
	size, replySize int
	ending          ending
	// patience is how long the sender tries to get its data acknowledged.
	patience time.Duration
	// ignoresReply makes the sender leave the reply unread until it ends, and repliesFirst makes the receiver read only after its reply.
	ignoresReply, repliesFirst bool
	// The receiver is first busy, and then pauses after each read.
	busy, pause time.Duration
}

func randomTransfer(seed uint64) transfer {
	random := rand.New(rand.NewPCG(seed, 0))
	size := func() int {
		sizes := []int{0, int(math.Pow(1<<20, random.Float64())), random.IntN(1 << 20)}
		return sizes[random.IntN(len(sizes))]
	}
	duration := func(limit time.Duration) time.Duration {
		return time.Duration(random.IntN(2) * random.IntN(int(limit)))
	}
	endings := []ending{halfCloses, closes, resets, resets, isDeleted, exitsThenDeleted}
	tr := transfer{
		tunnels:      1 + random.IntN(2),
		serverSends:  random.IntN(2) == 0,
		size:         size(),
		replySize:    size(),
		ending:       endings[random.IntN(len(endings))],
		patience:     10*time.Millisecond + duration(time.Second),
		ignoresReply: random.IntN(2) == 0,
		repliesFirst: random.IntN(2) == 0,
		busy:         duration(7 * time.Second),
		pause:        duration(30 * time.Millisecond),
	}
	if tr.ending == isDeleted || tr.ending == exitsThenDeleted {
		// Only a client's deletion is reported. A socket that does not read would answer window probes, as no deleted pod does.
		tr.serverSends, tr.ignoresReply = false, false
	}
	return tr
}

// sent is what a sender knows when it has ended.
type sent struct {
	written, acknowledged int
	// fin is set if it may have sent a FIN, and finAcknowledged if the relay has taken that.
	fin, finAcknowledged bool
	reply                received
}

// received is what a reader got. err is nil after a FIN.
type received struct {
	data []byte
	err  error
}

func (tr transfer) send(t *testing.T, c connection, conn *net.TCPConn) (s sent) {
	var reading sync.WaitGroup
	readReply := func() { s.reply.data, s.reply.err = io.ReadAll(conn) }
	if !tr.ignoresReply {
		reading.Go(readReply)
	}
	deadline := time.Now().Add(tr.patience)
	_ = conn.SetWriteDeadline(deadline)
	s.written, _ = conn.Write(sampleData()[:tr.size])
	s.acknowledged = s.written - awaitAcknowledgment(conn, deadline)
	s.fin = tr.ending != resets && tr.ending != isDeleted
	switch tr.ending {
	case closes:
		conn.Close()
	case resets:
		reset(conn)
	case halfCloses, exitsThenDeleted:
		_ = conn.CloseWrite()
		s.finAcknowledged = awaitAcknowledgment(conn, deadline) == 0
	}
	switch {
	case tr.ending == isDeleted || tr.ending == exitsThenDeleted:
		<-c.deletePod(t.Context())
	case tr.ending == halfCloses && tr.ignoresReply:
		readReply()
	}
	reading.Wait()
	return s
}

func (tr transfer) receive(conn *net.TCPConn) (r received) {
	defer conn.Close()
	var replying sync.WaitGroup
	var replyErr error
	replying.Go(func() { _, replyErr = conn.Write(sampleData()[:tr.replySize]) })
	if tr.repliesFirst {
		replying.Wait()
	}
	time.Sleep(tr.busy)
	for buffer := make([]byte, chunkBytes); r.err == nil; time.Sleep(tr.pause) {
		var n int
		n, r.err = conn.Read(buffer)
		r.data = append(r.data, buffer[:n]...)
	}
	replying.Wait()
	if errors.Is(r.err, io.EOF) {
		r.err = nil
		if errors.Is(replyErr, unix.ECONNRESET) { // the write has consumed the error
			r.err = replyErr
		}
	}
	return r
}

// violation returns how the result of a transfer breaks the invariant, or nil.
func (tr transfer) violation(s sent, r received) error {
	whole := s.fin && len(r.data) == s.written
	switch {
	case !bytes.HasPrefix(sampleData()[:s.written], r.data):
		return errors.New("the data is corrupt")
	case errors.Is(r.err, os.ErrDeadlineExceeded):
		return errors.New("the receiver saw no end")
	case len(r.data) < s.acknowledged:
		return fmt.Errorf("%d of %d acknowledged bytes arrived", len(r.data), s.acknowledged)
	case r.err == nil && !whole:
		return fmt.Errorf("an interrupted transfer ended with EOF, after %d of %d bytes", len(r.data), s.written)
	case r.err != nil && (s.finAcknowledged || tr.ending == halfCloses):
		return fmt.Errorf("a complete transfer ended with %w", r.err)
	case tr.ending == halfCloses && (s.reply.err != nil || !bytes.Equal(s.reply.data, sampleData()[:tr.replySize])):
		return errors.Join(fmt.Errorf("%d bytes of the reply arrived", len(s.reply.data)), s.reply.err)
	}
	return nil
}

// TestTransferArrivesWholeOrEndsWithAnError also checks that no acknowledged byte is discarded, and that each flow is released.
func TestTransferArrivesWholeOrEndsWithAnError(t *testing.T) {
	t.Parallel()
	routes := map[int]*route{1: newRoute(t, 1), 2: newRoute(t, 2)}
	var transfers sync.WaitGroup
	defer transfers.Wait()
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		tr := randomTransfer(seed)
		c := routes[tr.tunnels].connect()
		sender, receiver := c.client, c.server
		if tr.serverSends {
			sender, receiver = receiver, sender
		}
		transfers.Go(func() {
			result := make(chan received, 1)
			go func() { result <- tr.receive(receiver) }()
			err := tr.violation(tr.send(t, c, sender), <-result)
			select {
			case <-c.atNode.Lifetime().Done():
			case <-time.After(socketTimeout):
				err = errors.Join(err, errors.New("the flow was not released"))
			}
			if err != nil {
				t.Errorf("-seed %d -seeds 1: %v\n%+v", seed, err, tr)
			}
		})
	}
}
