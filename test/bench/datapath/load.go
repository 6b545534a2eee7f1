// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/tombolo-dev/tombolo/test/bench/flow"
)

// A load is what a client does.
type load string

const (
	// loadAwait waits until the server responds.
	loadAwait       load = "await"
	loadUpload      load = "upload"
	loadDownload    load = "download"
	loadRequests    load = "requests"
	loadSequential  load = "sequential"
	loadConnections load = "connections"
)

const (
	flowPort, httpPort = 8080, 8081
	// concurrency is the number of connections of loadRequests and loadConnections.
	concurrency = 32
	page        = "hello from the backend\n"
	// maxDuration is well below the deadline of a connection.
	maxDuration = 30 * time.Second
	httpTimeout = time.Minute
)

// serve is the process of every pod.
func serve(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	server := &http.Server{
		Addr:              ":" + strconv.Itoa(httpPort),
		ReadHeaderTimeout: httpTimeout,
		Handler:           http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, page) }),
	}
	context.AfterFunc(ctx, func() { server.Close() })
	group.Go(server.ListenAndServe)
	group.Go(func() error { return flow.Serve(ctx, flowPort) })
	return group.Wait()
}

// runClient applies a load to the server at an IP address, and prints a flow.Work as JSON.
func runClient(ctx context.Context, out io.Writer, l load, ip, durationText string) error {
	duration, err := time.ParseDuration(durationText)
	if err != nil {
		return err
	}
	flowAddress, httpAddress := net.JoinHostPort(ip, strconv.Itoa(flowPort)), net.JoinHostPort(ip, strconv.Itoa(httpPort))
	var work flow.Work
	switch l {
	case loadAwait:
		err = flow.Await(ctx, flowAddress)
	case loadUpload:
		work, err = flow.Upload(ctx, flowAddress, duration)
	case loadDownload:
		work, err = flow.Download(ctx, flowAddress, duration)
	case loadRequests:
		work, err = requests(ctx, httpAddress, concurrency, duration)
	case loadSequential:
		work, err = requests(ctx, httpAddress, 1, duration)
	case loadConnections:
		work, err = repeat(concurrency, duration, func(int) error { return flow.WithConn(ctx, "tcp", httpAddress, requestOnce) })
	default:
		err = fmt.Errorf("unknown load %q", l)
	}
	if err != nil {
		return err
	}
	return json.NewEncoder(out).Encode(work)
}

// requests counts HTTP requests on connections that are already open.
func requests(ctx context.Context, address string, connections int, duration time.Duration) (flow.Work, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address, nil)
	if err != nil {
		return flow.Work{}, err
	}
	transports := make([]http.Transport, connections) // one connection each
	get := func(worker int) error {
		response, err := transports[worker].RoundTrip(request)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		return readPage(response.Body)
	}
	var warmUp errgroup.Group
	for worker := range connections {
		transports[worker].ResponseHeaderTimeout = httpTimeout
		defer transports[worker].CloseIdleConnections()
		warmUp.Go(func() error { return get(worker) })
	}
	if err := warmUp.Wait(); err != nil {
		return flow.Work{}, err
	}
	return repeat(connections, duration, get)
}

// requestOnce lets the server close first, so that TIME_WAIT does not exhaust the client's ports.
func requestOnce(conn net.Conn) error {
	if _, err := io.WriteString(conn, "GET / HTTP/1.0\r\n\r\n"); err != nil {
		return err
	}
	return readPage(conn)
}

func readPage(r io.Reader) error {
	response, err := io.ReadAll(r)
	if err == nil && !bytes.HasSuffix(response, []byte(page)) {
		err = fmt.Errorf("unexpected response %q", response)
	}
	return err
}

// repeat counts the calls that concurrent workers complete within a duration. A later completion is not counted, so that one
// retransmission at the end does not lower the rate of all workers.
func repeat(workers int, duration time.Duration, call func(worker int) error) (flow.Work, error) {
	var count atomic.Int64
	var group errgroup.Group
	end := time.Now().Add(duration)
	for worker := range workers {
		group.Go(func() error {
			for {
				if err := call(worker); err != nil || time.Now().After(end) {
					return err
				}
				count.Add(1)
			}
		})
	}
	err := group.Wait()
	return flow.Work{Count: count.Load(), Took: duration}, err
}
