// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	mathrand "math/rand/v2"
	"net"
	"net/http"
	"time"

	"github.com/tombolo-dev/tombolo/test/soak/journal"
)

const (
	// pause is the time between two requests, writes or chunks.
	pause          = time.Second
	chunkSize      = 64 << 10
	requestTimeout = 5 * time.Second
)

// httpClient opens a connection for each request, so that each one exercises DNS and the Service.
var httpClient = &http.Client{Timeout: requestTimeout, Transport: &http.Transport{DisableKeepAlives: true}}

func startClients(echoTargets []string) {
	go repeat("web", request)
	go repeat("database", write)
	for _, target := range echoTargets {
		go repeat(target, func() error { return stream(target) })
	}
}

func repeat(name string, attempt func() error) {
	for range time.Tick(pause) {
		if err := attempt(); err != nil {
			log.Printf("%s: %v", name, err) //nolint:gosec // the name is from the pod's own arguments
		}
	}
}

func request() error {
	_, err := post("http://"+serviceAddress("web", httpPort), nil)
	if err == nil {
		record(journal.Served, "web", 1)
	}
	return err
}

// keyRange is a request or an entry of etcd's JSON API.
type keyRange struct {
	Key      []byte `json:"key"`
	RangeEnd []byte `json:"range_end,omitempty"`
}

func write() error {
	key := rand.Text()
	_, err := post("http://"+serviceAddress("database", databasePort)+"/v3/kv/put", &keyRange{Key: []byte(key)})
	if err == nil {
		record(journal.Written, key, 1)
	}
	return err
}

func printKeys() error {
	body, err := post(fmt.Sprintf("http://127.0.0.1:%d/v3/kv/range", databasePort), &keyRange{Key: []byte{0}, RangeEnd: []byte{0}})
	if err != nil {
		return err
	}
	var response struct {
		Entries []keyRange `json:"kvs"`
	}
	if err := json.Unmarshal(body, &response); err != nil {
		return err
	}
	for _, entry := range response.Entries {
		fmt.Println(string(entry.Key))
	}
	return nil
}

func post(url string, keys *keyRange) ([]byte, error) {
	body, err := json.Marshal(keys)
	if err != nil {
		return nil, err
	}
	response, err := httpClient.Post(url, "application/json", bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, errors.New(response.Status)
	}
	return io.ReadAll(response.Body)
}

// stream sends pseudorandom bytes to a target's echo, and verifies them until the connection fails. It sets no deadline, so a connection
// that hangs without a reset keeps the run from converging.
func stream(target string) error {
	dialer := net.Dialer{Timeout: requestTimeout, KeepAlive: noKeepAlive}
	conn, err := dialer.Dial("tcp", serviceAddress(target, echoPort))
	if err != nil {
		return err
	}
	defer conn.Close()
	record(journal.Connected, target, 0)
	defer record(journal.Broken, target, 0)
	var seed [32]byte
	rand.Read(seed[:]) // never fails
	go func() {
		for sent := mathrand.NewChaCha8(seed); ; time.Sleep(pause) {
			if _, err := io.CopyN(conn, sent, chunkSize); err != nil {
				conn.Close()
				return
			}
		}
	}()
	expected, got, want := mathrand.NewChaCha8(seed), make([]byte, chunkSize), make([]byte, chunkSize)
	for {
		if _, err := io.ReadFull(conn, got); err != nil {
			return err
		}
		_, _ = expected.Read(want) // never fails
		if !bytes.Equal(got, want) {
			record(journal.Corrupt, target, 1)
			return errors.New("the echo differs from the bytes that were sent")
		}
		record(journal.Echoed, target, chunkSize)
	}
}
