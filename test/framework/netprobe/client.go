// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"slices"
	"strings"
	"syscall"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
)

const (
	steadyPeriod = 20 * time.Millisecond
	// probeTimeout bounds the commands that tests retry, or expect to fail.
	probeTimeout = 3 * time.Second
	// dialTimeout bounds the dials of the other commands.
	dialTimeout = time.Minute
)

// open connects to a server and sends a request.
func open(address string, timeout time.Duration, r request) (*net.TCPConn, error) {
	conn, err := net.DialTimeout("tcp", address, timeout) //nolint:gosec // the test chooses the address
	if err != nil {
		return nil, err
	}
	if err := errors.Join(r.Operation.setKeepAlive(conn.(*net.TCPConn)), binary.Write(conn, binary.BigEndian, r)); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return conn.(*net.TCPConn), nil
}

// call returns the response to a request without a body.
func call(address string, timeout time.Duration, op operation) (string, error) {
	conn, err := open(address, timeout, request{Operation: op})
	if err != nil {
		return "", err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(timeout)); err != nil {
		return "", err
	}
	response, err := io.ReadAll(conn)
	return string(response), err
}

// ask returns the response to opName or opSource on a new flow.
func ask(protocol, address string, op operation) (string, error) {
	if protocol != "udp" {
		return call(address, probeTimeout, op)
	}
	conn, err := net.DialTimeout("udp", address, probeTimeout) //nolint:gosec // the test chooses the address
	if err != nil {
		return "", err
	}
	defer conn.Close()
	if _, err := conn.Write([]byte{byte(op)}); err != nil {
		return "", err
	}
	if err := conn.SetDeadline(time.Now().Add(probeTimeout)); err != nil {
		return "", err
	}
	name := make([]byte, 256)
	n, err := conn.Read(name)
	return string(name[:n]), err
}

func printNames(protocol, address string, flows int) error {
	names := map[string]bool{}
	for range flows {
		name, err := ask(protocol, address, opName)
		if err != nil {
			return err
		}
		names[name] = true
	}
	fmt.Println(strings.Join(slices.Sorted(maps.Keys(names)), " "))
	return nil
}

func printSource(protocol, address string) error {
	response, err := ask(protocol, address, opSource)
	if err == nil {
		fmt.Println(response)
	}
	return err
}

// steady prints the server's name, or the error, for one connection after another.
func steady(address string) error {
	for range time.Tick(steadyPeriod) {
		name, err := call(address, dialTimeout, opName)
		if err != nil || name == "" {
			name = fmt.Sprintf("lost at %s: %v", time.Now().Format(time.StampMilli), err)
		}
		if _, err := fmt.Println(name); err != nil {
			return err
		}
	}
	return nil
}

func hold(address string) error {
	conn, err := open(address, dialTimeout, request{Operation: opEcho, Size: 1})
	for ; err == nil; time.Sleep(samplePeriod) {
		if err = echoByte(conn); err == nil {
			fmt.Println("echo")
		}
	}
	return err
}

func connect(address string) error {
	conn, err := net.DialTimeout("tcp", address, probeTimeout) //nolint:gosec // the test chooses the address
	if err != nil {
		return err
	}
	return conn.Close()
}

func lookup(ctx context.Context, protocol, name string) error {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	resolver := net.Resolver{PreferGo: true, Dial: func(ctx context.Context, _, server string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, protocol, server)
	}}
	addresses, err := resolver.LookupHost(ctx, name)
	if err != nil {
		return err
	}
	slices.Sort(addresses)
	fmt.Println(strings.Join(addresses, " "))
	return nil
}

// upload gets its response only if the half-close reaches the server and leaves the other direction open.
func upload(address string, size int64) error {
	conn, err := open(address, dialTimeout, request{Operation: opChecksum})
	if err != nil {
		return err
	}
	defer conn.Close()
	sent, err := checksum(io.TeeReader(io.LimitReader(payload(), size), conn))
	if err != nil {
		return err
	}
	if err := conn.CloseWrite(); err != nil {
		return err
	}
	received, err := io.ReadAll(conn)
	if err != nil {
		return err
	}
	return compare(sent, string(received))
}

func download(address string, size int64) error {
	conn, err := open(address, dialTimeout, request{Operation: opSend, Size: size})
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := conn.CloseWrite(); err != nil {
		return err
	}
	received, err := checksum(conn)
	if err != nil {
		return err
	}
	sent, err := checksum(io.LimitReader(payload(), size))
	if err != nil {
		return err
	}
	return compare(sent, received)
}

func compare(sent, received string) error {
	if sent != received {
		return fmt.Errorf("sent %s, but received %s", sent, received)
	}
	fmt.Println(received)
	return nil
}

// checkResets needs an address with a single backend, because a second connection fetches what the server observed.
func checkResets(address string) error {
	conn, err := open(address, dialTimeout, request{Operation: opReset})
	if err != nil {
		return err
	}
	defer conn.Close()
	if _, err := conn.Write([]byte{0}); err != nil {
		return err
	}
	if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, syscall.ECONNRESET) {
		return fmt.Errorf("the server reset the connection, but the client read: %w", err)
	}

	if conn, err = open(address, dialTimeout, request{Operation: opAwaitEnd}); err != nil {
		return err
	}
	_, err = conn.Read(make([]byte, 1))
	if err := errors.Join(err, conn.SetLinger(0), conn.Close()); err != nil {
		return err
	}
	wasReset, err := call(address, dialTimeout, opWasReset)
	if err == nil && wasReset != "true" {
		err = errors.New("the client reset the connection, but the server saw no reset")
	}
	return err
}

// listPods calls the API server at its ClusterIP, as client-go does by default, and then by its name.
func listPods(ctx context.Context, namespace string) error {
	config, err := rest.InClusterConfig()
	if err != nil {
		return err
	}
	config.Timeout = probeTimeout
	names := map[string]bool{}
	for _, config.Host = range []string{config.Host, "https://kubernetes.default.svc"} {
		client, err := corev1.NewForConfig(config)
		if err != nil {
			return err
		}
		pods, err := client.Pods(namespace).List(ctx, metav1.ListOptions{})
		if err != nil {
			return err
		}
		for _, pod := range pods.Items {
			names[pod.Name] = true
		}
	}
	fmt.Println(strings.Join(slices.Sorted(maps.Keys(names)), " "))
	return nil
}
