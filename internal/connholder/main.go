// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package connholder

import (
	"encoding/binary"
	"errors"
	"net"
	"os"
	"sync"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/sys/unix"
	"k8s.io/utils/clock"
)

// Name is what the heir is called. A program that starts one calls Main, and does nothing else, if os.Args[0] is this.
const Name = "tombolo-heir"

// inbox is the heir's end of the socket between the two.
const inbox = 3

// Main is the life of an heir: it returns when the process that started it is gone and all calls that it left have ended.
func Main() {
	_ = os.WriteFile("/proc/self/comm", []byte(Name), 0) // else tools show another name than pgrep -f finds
	var calls sync.WaitGroup
	for _, e := range collect(inbox) {
		calls.Go(e.settle)
	}
	calls.Wait()
}

// estate is a call that the other process left.
type estate struct {
	conn   *os.File
	answer *os.File // nil if nobody will ask
	until  time.Time
}

func (e estate) close() {
	_ = e.conn.Close()
	if e.answer != nil {
		_ = e.answer.Close()
	}
}

// collect returns what the other process left when it is gone.
func collect(socket int) map[uint64]estate {
	left := map[uint64]estate{}
	for {
		w, files, err := receive(socket)
		if err != nil {
			return left
		}
		if before, there := left[w.Call]; there {
			before.close()
			delete(left, w.Call)
		}
		if w.Over || len(files) == 0 {
			continue
		}
		e := estate{conn: files[0], until: w.until()}
		if len(files) > 1 {
			e.answer = files[1]
		}
		left[w.Call] = e
	}
}

// forgottenPeriod is how often it is looked whether somebody still wants an answer.
const forgottenPeriod = time.Second

// settle waits for the answer of a call, and writes it down for who will ask. It calls the call off once the file for the answer was removed. The
// runtime ends the call if its time is up.
func (e estate) settle() {
	defer e.close()
	conn, err := net.FileConn(e.conn)
	if err != nil {
		return
	}
	defer func() { _ = conn.Close() }()
	if err := conn.SetDeadline(e.until); err != nil {
		return
	}
	settled := make(chan struct{})
	defer close(settled)
	go e.awaitForgotten(settled, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })
	message, ok, err := readAnswer(http2.NewFramer(conn, conn))
	switch {
	case e.answer == nil:
	case ok:
		_ = writeAnswer(e.answer, message)
	case err != nil && !errors.Is(err, os.ErrDeadlineExceeded):
		_, _ = e.answer.WriteAt([]byte{lost}, 0)
	}
}

// awaitForgotten calls forgotten if nobody wants the answer any more.
func (e estate) awaitForgotten(settled <-chan struct{}, forgotten func()) {
	if e.answer == nil {
		return
	}
	ticker := clock.RealClock{}.NewTicker(forgottenPeriod)
	defer ticker.Stop()
	for {
		select {
		case <-settled:
			return
		case <-ticker.C():
		}
		var stat unix.Stat_t
		if err := unix.Fstat(int(e.answer.Fd()), &stat); err == nil && stat.Nlink == 0 {
			forgotten()
			return
		}
	}
}

// readAnswer reads what comes on a connection with one call until that ends, and returns the message that came, if one did. An error is the end
// of the connection.
func readAnswer(framer *http2.Framer) (message []byte, ok bool, err error) {
	var body []byte
	for ended := false; !ended; {
		frame, err := framer.ReadFrame()
		if err != nil {
			return nil, false, err
		}
		switch f := frame.(type) {
		case *http2.DataFrame:
			body, ended = append(body, f.Data()...), f.StreamEnded()
			err = allowMore(framer, f)
		case *http2.HeadersFrame:
			ended = f.StreamEnded()
		case *http2.PingFrame:
			if !f.IsAck() {
				err = framer.WritePing(true, f.Data)
			}
		case *http2.RSTStreamFrame:
			return nil, false, nil
		}
		if err != nil {
			return nil, false, err
		}
	}
	message, ok = unwrap(body)
	return message, ok, nil
}

// allowMore lets the other end send as much again.
func allowMore(framer *http2.Framer, f *http2.DataFrame) error {
	if f.Length == 0 {
		return nil
	}
	return errors.Join(framer.WriteWindowUpdate(0, f.Length), framer.WriteWindowUpdate(f.StreamID, f.Length))
}

// prefixLength is that of what comes before a message of gRPC: whether it is compressed, and its length in four bytes.
const prefixLength = 5

func unwrap(body []byte) (message []byte, ok bool) {
	if len(body) < prefixLength || body[0] != 0 || int64(binary.BigEndian.Uint32(body[1:])) != int64(len(body)-prefixLength) {
		return nil, false
	}
	return body[prefixLength:], true
}
