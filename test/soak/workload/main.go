// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command workload is the program of the soak test's containers. It records its own life in the journal.
//
//	workload serve                  serves HTTP and an echo
//	workload exit CODE DURATION     does the same, and exits after the duration
//	workload database               runs etcd
//	workload client TARGET...       sends requests and writes, and holds a connection to the echo of each target
//	workload prestop                is the preStop hook
//	workload hang                   is a hook that never returns
//	workload keys                   prints the keys of the database in its pod
//
// # Concurrency
//
// The goroutines share only the journal.
package main

import (
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"os/signal"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/tombolo-dev/tombolo/test/soak/journal"
)

const (
	journalDir journal.Dir = "/journal"
	// hookDuration is long enough for faults to hit running hooks.
	hookDuration = 2 * time.Second
)

func main() {
	if len(os.Args) < 2 {
		log.Fatal("usage: workload COMMAND")
	}
	switch command, args := os.Args[1], os.Args[2:]; command {
	case "serve":
		live(func() int { select {} })
	case "exit":
		code, codeErr := strconv.Atoi(args[0])
		duration, durationErr := time.ParseDuration(args[1])
		must(errors.Join(codeErr, durationErr))
		live(func() int { time.Sleep(duration); return code })
	case "database":
		live(runDatabase)
	case "client":
		live(func() int { startClients(args); select {} })
	case "prestop":
		record(journal.PreStop, "", 0)
		time.Sleep(hookDuration)
	case "hang":
		time.Sleep(1000 * time.Hour)
	case "keys":
		must(printKeys())
	default:
		log.Fatal("unknown command")
	}
}

// live runs the container's main process until work returns an exit code or SIGTERM arrives.
func live(work func() int) {
	term := make(chan os.Signal, 1)
	signal.Notify(term, syscall.SIGTERM)
	alone, err := journalDir.Lock(os.Getenv("POD_UID"))
	must(err)
	if !alone {
		record(journal.Overlap, "", 0)
		os.Exit(1)
	}
	record(journal.Start, "", 0)
	startServers()
	done := make(chan int)
	go func() { done <- work() }()
	select {
	case <-term:
		record(journal.Term, "", 0)
	case code := <-done:
		record(journal.Exit, "", 0)
		os.Exit(code)
	}
}

func runDatabase() int {
	cmd := exec.Command("/etcd", "--data-dir=/data/etcd", "--log-level=warn",
		"--listen-client-urls=http://0.0.0.0:2379", "--advertise-client-urls=http://database:2379")
	cmd.Stderr = os.Stderr
	log.Print("etcd exited: ", cmd.Run())
	return 1
}

func record(kind journal.Kind, subject string, count int64) {
	must(journalDir.Append(journal.Event{
		Time: time.Now(), Kind: kind, Subject: subject, Count: count,
		Pod: os.Getenv("POD_NAME"), UID: os.Getenv("POD_UID"), Node: os.Getenv("NODE_NAME"), Container: containerID(),
	}))
}

// containerID is the start time of the container's main process, which its hooks see too.
func containerID() string {
	const startTimeField = 21
	stat, err := os.ReadFile("/proc/1/stat")
	must(err)
	return strings.Fields(string(stat))[startTimeField]
}

// serviceAddress is the address of a Service in the pod's namespace.
func serviceAddress(name string, port int) string {
	return fmt.Sprintf("%s.%s.svc.cluster.local.:%d", name, os.Getenv("POD_NAMESPACE"), port)
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
