// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command provider is a provider of the Secrets Store CSI Driver for tests. It serves the parameter "password" of a SecretProviderClass as
// the file of that name, on the Unix socket in its argument.
package main

import (
	"context"
	"encoding/json"
	"log"
	"net"
	"os"

	"google.golang.org/grpc"
	"sigs.k8s.io/secrets-store-csi-driver/provider/v1alpha1"
)

const object = "password"

type provider struct{}

func (provider) Version(context.Context, *v1alpha1.VersionRequest) (*v1alpha1.VersionResponse, error) {
	return &v1alpha1.VersionResponse{Version: "v1alpha1", RuntimeName: "test"}, nil
}

func (provider) Mount(_ context.Context, r *v1alpha1.MountRequest) (*v1alpha1.MountResponse, error) {
	var attributes map[string]string
	if err := json.Unmarshal([]byte(r.GetAttributes()), &attributes); err != nil {
		return nil, err
	}
	return &v1alpha1.MountResponse{
		ObjectVersion: []*v1alpha1.ObjectVersion{{Id: object, Version: attributes[object]}},
		Files:         []*v1alpha1.File{{Path: object, Mode: 0o644, Contents: []byte(attributes[object])}},
	}, nil
}

func main() {
	socket := os.Args[1]
	_ = os.Remove(socket) // of an earlier container
	listener, err := net.Listen("unix", socket)
	if err != nil {
		log.Fatal(err)
	}
	server := grpc.NewServer()
	v1alpha1.RegisterCSIDriverProviderServer(server, provider{})
	log.Fatal(server.Serve(listener))
}
