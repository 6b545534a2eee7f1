// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/tombolo-dev/tombolo/test/command"
)

func main() {
	name := filepath.Base(os.Args[0])
	command.Run(name, func(ctx context.Context, args []string, out io.Writer) error {
		flags := flag.NewFlagSet(name, flag.ContinueOnError)
		ignore(flags, "v")
		switch name {
		case "hostpathplugin":
			return runPlugin(ctx, flags, args, out)
		case "csi-provisioner":
			return runProvisioner(ctx, flags, args)
		case "csi-attacher":
			return runAttacher(ctx, flags, args)
		default:
			return fmt.Errorf("called as %s: must be hostpathplugin, csi-provisioner or csi-attacher", name)
		}
	})
}

// ignore accepts flags of the original program that have no effect here.
func ignore(flags *flag.FlagSet, names ...string) {
	for _, name := range names {
		flags.String(name, "", "ignored")
	}
}

func runPlugin(ctx context.Context, flags *flag.FlagSet, args []string, out io.Writer) error {
	d := &driver{log: out}
	endpoint := flags.String("endpoint", "unix:///csi/csi.sock", "the socket to listen on")
	proxy := flags.String("proxy-endpoint", "", "relay each connection to a client of this endpoint, instead of serving it")
	flags.StringVar(&d.name, "drivername", "hostpath.csi.k8s.io", "the driver's name")
	flags.StringVar(&d.node, "nodeid", "", "the node ID")
	flags.StringVar(&d.dir, "statedir", "/csi-data-dir", "the directory for volumes and their state")
	flags.BoolVar(&d.attach, "enable-attach", false, "require ControllerPublishVolume")
	flags.BoolVar(&d.topology, "enable-topology", true, "report the node ID as a topology segment")
	flags.BoolVar(&d.nodeExpansion, "node-expand-required", true, "require NodeExpandVolume")
	flags.Int64Var(&d.limit, "attach-limit", 0, "the volume limit that the node reports; 0 means none")
	flags.Int64Var(&d.limit, "maxvolumespernode", 0, "same as -attach-limit")
	flags.BoolVar(&d.checkDetach, "check-volume-lifecycle", false, "reject the detachment of a staged volume")
	ignore(flags, "enable-controller-modify-volume", "accepted-mutable-parameter-names")
	if err := flags.Parse(args); err != nil {
		return err
	}
	listener, err := listen(ctx, *endpoint)
	if err != nil {
		return err
	}
	defer listener.Close()
	if *proxy == "" {
		return d.serve(ctx, listener)
	}
	servers, err := listen(ctx, *proxy)
	if err != nil {
		return err
	}
	return relay(ctx, listener, servers)
}
