// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"sync"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/tombolo-dev/tombolo/internal/util/atomicfile"
)

const topologyKey = "topology.hostpath.csi/node"

// A driver is a CSI driver for one node. It rejects calls that are out of order, so that a test notices them.
type driver struct {
	csi.UnimplementedIdentityServer
	csi.UnimplementedControllerServer
	csi.UnimplementedNodeServer

	name, node, dir                 string
	attach, topology, nodeExpansion bool
	// checkDetach is optional, because one test detaches a volume that is in use.
	checkDetach bool
	limit       int64
	log         io.Writer

	mu      sync.Mutex // held during each call
	volumes map[string]*volume
}

// A volume is the directory, or the file behind a block device, at <dir>/<ID>.
type volume struct {
	Block, Ephemeral, Attached bool
	Size                       int64
	// Staged is the staging path, and Published are the target paths.
	Staged    string
	Published []string

	loop *os.File
}

func (d *driver) path(id string) string { return filepath.Join(d.dir, filepath.Base(id)) }

func (d *driver) stateFile() string { return filepath.Join(d.dir, d.name+".json") }

func (d *driver) volume(id string) (*volume, error) {
	if v := d.volumes[id]; v != nil {
		return v, nil
	}
	return nil, status.Errorf(codes.NotFound, "volume %q does not exist", id)
}

// serve loads the state of an earlier process and serves until ctx is cancelled.
func (d *driver) serve(ctx context.Context, listener net.Listener) error {
	if err := os.MkdirAll(d.dir, 0o755); err != nil {
		return err
	}
	d.volumes = map[string]*volume{}
	data, err := os.ReadFile(d.stateFile())
	if err == nil {
		err = json.Unmarshal(data, &d.volumes)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("reading %s: %w", d.stateFile(), err)
	}
	server := grpc.NewServer(grpc.UnaryInterceptor(d.intercept))
	csi.RegisterIdentityServer(server, d)
	csi.RegisterControllerServer(server, d)
	csi.RegisterNodeServer(server, d)
	defer context.AfterFunc(ctx, server.Stop)()
	return server.Serve(listener)
}

// A loggedCall has the format that the suite parses.
type loggedCall struct {
	Method    string
	Request   proto.Message
	Error     string
	FullError proto.Message
}

// intercept serializes the calls, stores the state if a call changed it, and logs the call.
func (d *driver) intercept(ctx context.Context, request any, info *grpc.UnaryServerInfo, handler grpc.UnaryHandler) (any, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	before, err := json.Marshal(d.volumes)
	if err != nil {
		return nil, err
	}
	response, err := handler(ctx, request)
	if err == nil {
		err = d.store(before)
	}
	call := loggedCall{Method: info.FullMethod, Request: request.(proto.Message)}
	if err != nil {
		call.Error, call.FullError = err.Error(), status.Convert(err).Proto()
	}
	line, encoding := json.Marshal(call)
	if encoding != nil {
		return nil, encoding
	}
	fmt.Fprintf(d.log, "gRPCCall: %s\n", line)
	return response, err
}

func (d *driver) store(before []byte) error {
	data, err := json.Marshal(d.volumes)
	if err != nil || string(data) == string(before) {
		return err
	}
	root, err := os.OpenRoot(d.dir)
	if err != nil {
		return err
	}
	defer root.Close()
	name := filepath.Base(d.stateFile())
	return atomicfile.Write(root, name, name+".part", data, 0o644)
}

func (d *driver) segments() *csi.Topology {
	if !d.topology {
		return nil
	}
	return &csi.Topology{Segments: map[string]string{topologyKey: d.node}}
}

func (d *driver) GetPluginInfo(context.Context, *csi.GetPluginInfoRequest) (*csi.GetPluginInfoResponse, error) {
	return &csi.GetPluginInfoResponse{Name: d.name, VendorVersion: "stand-in"}, nil
}

func (*driver) Probe(context.Context, *csi.ProbeRequest) (*csi.ProbeResponse, error) {
	return &csi.ProbeResponse{}, nil
}

func (d *driver) GetPluginCapabilities(context.Context, *csi.GetPluginCapabilitiesRequest) (*csi.GetPluginCapabilitiesResponse, error) {
	services := []csi.PluginCapability_Service_Type{csi.PluginCapability_Service_CONTROLLER_SERVICE}
	if d.topology {
		services = append(services, csi.PluginCapability_Service_VOLUME_ACCESSIBILITY_CONSTRAINTS)
	}
	response := &csi.GetPluginCapabilitiesResponse{}
	for _, service := range services {
		response.Capabilities = append(response.Capabilities, &csi.PluginCapability{
			Type: &csi.PluginCapability_Service_{Service: &csi.PluginCapability_Service{Type: service}},
		})
	}
	return response, nil
}
