// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"flag"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials/insecure"
	v1 "k8s.io/api/core/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
)

const (
	retryInterval = time.Second
	// passTimeout bounds one reconciliation of all objects.
	passTimeout = time.Minute
)

// A sidecar connects the API server with the controller service of a driver.
type sidecar struct {
	driver     string
	attaches   bool // whether the driver implements ControllerPublishVolume
	controller csi.ControllerClient
	client     kubernetes.Interface
	informers  informers.SharedInformerFactory
}

// connect parses the flags and waits for the driver. The connection lasts until ctx is cancelled.
func connect(ctx context.Context, flags *flag.FlagSet, args []string) (*sidecar, error) {
	address := flags.String("csi-address", "/csi/csi.sock", "the driver's socket")
	ignore(flags, "feature-gates", "timeout", "worker-threads")
	if err := flags.Parse(args); err != nil {
		return nil, err
	}
	config, err := rest.InClusterConfig()
	if err != nil {
		return nil, err
	}
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	conn, err := grpc.NewClient("unix://"+strings.TrimPrefix(*address, "unix://"),
		grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithDefaultCallOptions(grpc.WaitForReady(true)),
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff: backoff.Config{BaseDelay: retryInterval / 4, Multiplier: 2, MaxDelay: retryInterval}, MinConnectTimeout: passTimeout,
		}))
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { conn.Close() })
	info, err := csi.NewIdentityClient(conn).GetPluginInfo(ctx, &csi.GetPluginInfoRequest{})
	if err != nil {
		return nil, fmt.Errorf("reading the driver's name: %w", err)
	}
	controller := csi.NewControllerClient(conn)
	capabilities, err := controller.ControllerGetCapabilities(ctx, &csi.ControllerGetCapabilitiesRequest{})
	if err != nil {
		return nil, fmt.Errorf("reading the driver's capabilities: %w", err)
	}
	attaches := slices.ContainsFunc(capabilities.GetCapabilities(), func(c *csi.ControllerServiceCapability) bool {
		return c.GetRpc().GetType() == csi.ControllerServiceCapability_RPC_PUBLISH_UNPUBLISH_VOLUME
	})
	return &sidecar{
		driver:     info.GetName(),
		attaches:   attaches,
		controller: controller,
		client:     client,
		informers:  informers.NewSharedInformerFactory(client, 0),
	}, nil
}

// run calls reconcile after each change of a watched object, and retries a failed call, until ctx is cancelled.
func (s *sidecar) run(ctx context.Context, reconcile func(context.Context) error, watched ...cache.SharedIndexInformer) error {
	changed := make(chan struct{}, 1)
	notify := func(any) {
		select {
		case changed <- struct{}{}:
		default:
		}
	}
	for _, informer := range watched {
		handler := cache.ResourceEventHandlerFuncs{AddFunc: notify, DeleteFunc: notify, UpdateFunc: func(_, object any) { notify(object) }}
		if _, err := informer.AddEventHandler(handler); err != nil {
			return err
		}
	}
	s.informers.Start(ctx.Done())
	defer s.informers.Shutdown()
	s.informers.WaitForCacheSync(ctx.Done())
	for {
		pass, cancel := context.WithTimeout(ctx, passTimeout)
		err := reconcile(pass)
		cancel()
		wake, retry := changed, (<-chan time.Time)(nil)
		if err != nil {
			slog.Error("Failed to reconcile", "err", err)
			wake, retry = nil, time.After(retryInterval)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-wake:
		case <-retry:
		}
	}
}

// capability describes how a PersistentVolume is used.
func capability(spec *v1.PersistentVolumeSpec) *csi.VolumeCapability {
	modes := map[v1.PersistentVolumeAccessMode]csi.VolumeCapability_AccessMode_Mode{
		v1.ReadWriteOnce:    csi.VolumeCapability_AccessMode_SINGLE_NODE_WRITER,
		v1.ReadWriteOncePod: csi.VolumeCapability_AccessMode_SINGLE_NODE_SINGLE_WRITER,
		v1.ReadOnlyMany:     csi.VolumeCapability_AccessMode_MULTI_NODE_READER_ONLY,
		v1.ReadWriteMany:    csi.VolumeCapability_AccessMode_MULTI_NODE_MULTI_WRITER,
	}
	c := &csi.VolumeCapability{
		AccessMode: &csi.VolumeCapability_AccessMode{Mode: modes[spec.AccessModes[0]]},
		AccessType: &csi.VolumeCapability_Mount{Mount: &csi.VolumeCapability_MountVolume{
			FsType:     spec.CSI.FSType,
			MountFlags: spec.MountOptions,
		}},
	}
	if isBlock(spec.VolumeMode) {
		c.AccessType = &csi.VolumeCapability_Block{Block: &csi.VolumeCapability_BlockVolume{}}
	}
	return c
}

func isBlock(mode *v1.PersistentVolumeMode) bool {
	return mode != nil && *mode == v1.PersistentVolumeBlock
}
