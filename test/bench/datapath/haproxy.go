// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// haproxyGlobal selects the cipher that Go negotiates on the link. Threads and buffers keep HAProxy's defaults.
const haproxyGlobal = `global
	maxconn 1000
	ssl-default-bind-ciphersuites TLS_AES_128_GCM_SHA256
	ssl-default-server-ciphersuites TLS_AES_128_GCM_SHA256
defaults
	mode tcp
	timeout connect 10s
	timeout client 1m
	timeout server 1m
`

// startHAProxy starts a relay beside each end of the link, with TLS between them, and returns their PIDs. The host's address then leads
// to the Service.
func (r *rig) startHAProxy(ctx context.Context, clusterIP string) (map[string]int, error) {
	near, far := r.host.Address(), r.nodeMachine.Address()
	cert, key, err := r.cluster.ServingCert("haproxy", far)
	if err != nil {
		return nil, err
	}
	if err := os.Link(key, cert+".key"); err != nil { // where HAProxy looks for the key
		return nil, err
	}
	nearConfig, farConfig := haproxyGlobal, haproxyGlobal
	for _, port := range []int{flowPort, httpPort} {
		const listen = "listen port-%[1]d\n\tbind %[2]s:%[1]d %[3]s\n\tserver next %[4]s:%[1]d %[5]s\n"
		nearConfig += fmt.Sprintf(listen, port, near, "", far, "ssl ca-file "+r.cluster.CAFile())
		farConfig += fmt.Sprintf(listen, port, far, "ssl crt "+cert, clusterIP, "")
	}
	hostPID, hostErr := runHAProxy(ctx, r.host, nearConfig)
	nodePID, nodeErr := runHAProxy(ctx, r.nodeMachine, farConfig)
	return map[string]int{"host": hostPID, "node": nodePID}, errors.Join(hostErr, nodeErr)
}

func runHAProxy(ctx context.Context, machine *testbed.Host, config string) (pid int, err error) {
	file := filepath.Join(machine.Dir(), "haproxy.cfg")
	if err := os.WriteFile(file, []byte(config), 0o644); err != nil {
		return 0, err
	}
	if _, err := machine.Exec(ctx, "haproxy", "-c", "-f", file); err != nil {
		return 0, fmt.Errorf("checking HAProxy's configuration: %w", err)
	}
	p, err := machine.Run("haproxy", machine.Command(context.WithoutCancel(ctx), "haproxy", "-db", "-f", file))
	if err != nil {
		return 0, err
	}
	return p.PID(), nil
}
