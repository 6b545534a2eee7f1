// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pluginrig

import (
	"context"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/credentials/insecure"
	deviceapi "k8s.io/kubelet/pkg/apis/deviceplugin/v1beta1"
)

// DevicePlugin is a fake device plugin. It prefers the devices that sort last, and its Allocate sets DEVICES to the list of IDs.
type DevicePlugin struct {
	deviceapi.UnimplementedDevicePluginServer
	// Options and Hook must be set before the plugin is served.
	Options *deviceapi.DevicePluginOptions
	// Hook, if set, runs during each call about devices, and can fail it.
	Hook func(ctx context.Context, call string) error

	mu      sync.Mutex
	health  map[string]string
	changed chan struct{}
	calls   []string
}

// NewDevicePlugin returns a plugin with healthy devices.
func NewDevicePlugin(ids ...string) *DevicePlugin {
	p := &DevicePlugin{Options: &deviceapi.DevicePluginOptions{}, health: map[string]string{}, changed: make(chan struct{})}
	p.SetHealth(deviceapi.Healthy, ids...)
	return p
}

// Register adds the plugin's service to a server.
func (p *DevicePlugin) Register(server *grpc.Server) { deviceapi.RegisterDevicePluginServer(server, p) }

// SetHealth adds or changes devices.
func (p *DevicePlugin) SetHealth(health string, ids ...string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, id := range ids {
		p.health[id] = health
	}
	close(p.changed)
	p.changed = make(chan struct{})
}

// TakeCalls returns and forgets the calls about devices, such as "Allocate a,b".
func (p *DevicePlugin) TakeCalls() (calls []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	calls, p.calls = p.calls, nil
	return calls
}

func (p *DevicePlugin) record(ctx context.Context, call string) error {
	p.mu.Lock()
	p.calls = append(p.calls, call)
	p.mu.Unlock()
	if p.Hook == nil {
		return nil
	}
	return p.Hook(ctx, call)
}

// GetDevicePluginOptions implements the device plugin service.
func (p *DevicePlugin) GetDevicePluginOptions(context.Context, *deviceapi.Empty) (*deviceapi.DevicePluginOptions, error) {
	return p.Options, nil
}

// ListAndWatch implements the device plugin service.
func (p *DevicePlugin) ListAndWatch(_ *deviceapi.Empty, stream grpc.ServerStreamingServer[deviceapi.ListAndWatchResponse]) error {
	for {
		p.mu.Lock()
		health, changed := maps.Clone(p.health), p.changed
		p.mu.Unlock()
		list := &deviceapi.ListAndWatchResponse{}
		for id, health := range health {
			list.Devices = append(list.Devices, &deviceapi.Device{ID: id, Health: health})
		}
		if err := stream.Send(list); err != nil {
			return err
		}
		select {
		case <-changed:
		case <-stream.Context().Done():
			return nil
		}
	}
}

// GetPreferredAllocation implements the device plugin service.
func (p *DevicePlugin) GetPreferredAllocation(ctx context.Context, r *deviceapi.PreferredAllocationRequest) (*deviceapi.PreferredAllocationResponse, error) {
	c := r.GetContainerRequests()[0]
	ids := slices.Sorted(slices.Values(c.GetAvailableDeviceIDs()))
	err := p.record(ctx, fmt.Sprintf("GetPreferredAllocation %d of %s with %s", c.GetAllocationSize(), strings.Join(ids, ","), c.GetMustIncludeDeviceIDs()))
	slices.Reverse(ids)
	return &deviceapi.PreferredAllocationResponse{ContainerResponses: []*deviceapi.ContainerPreferredAllocationResponse{{DeviceIDs: ids}}}, err
}

// Allocate implements the device plugin service.
func (p *DevicePlugin) Allocate(ctx context.Context, r *deviceapi.AllocateRequest) (*deviceapi.AllocateResponse, error) {
	ids := strings.Join(r.GetContainerRequests()[0].GetDevicesIds(), ",")
	response := &deviceapi.ContainerAllocateResponse{Envs: map[string]string{"DEVICES": ids}}
	return &deviceapi.AllocateResponse{ContainerResponses: []*deviceapi.ContainerAllocateResponse{response}}, p.record(ctx, "Allocate "+ids)
}

// PreStartContainer implements the device plugin service.
func (p *DevicePlugin) PreStartContainer(ctx context.Context, r *deviceapi.PreStartContainerRequest) (*deviceapi.PreStartContainerResponse, error) {
	return &deviceapi.PreStartContainerResponse{}, p.record(ctx, "PreStartContainer "+strings.Join(r.GetDevicesIds(), ","))
}

// DialKubelet returns a connection to kubelet.sock in a directory whose path may have any length. Its calls wait for the socket.
func DialKubelet(dir string) (*grpc.ClientConn, error) {
	return grpc.NewClient("passthrough:///kubelet", grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithConnectParams(fastReconnect), grpc.WithDefaultCallOptions(grpc.WaitForReady(true)),
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) {
			file, err := os.Open(dir)
			if err != nil {
				return nil, err
			}
			defer file.Close()
			return new(net.Dialer).DialContext(ctx, "unix", fmt.Sprintf("/proc/self/fd/%d/kubelet.sock", file.Fd()))
		}))
}

// RegisterDevicePlugin waits until a host serves device-plugins/kubelet.sock, and therefore has removed the old sockets. It then calls
// serve, which must create the endpoint, and makes the request.
func RegisterDevicePlugin(ctx context.Context, rootDir string, request *deviceapi.RegisterRequest, serve func()) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	conn, err := DialKubelet(filepath.Join(rootDir, "device-plugins"))
	if err != nil {
		return err
	}
	defer conn.Close()
	for state := conn.GetState(); state != connectivity.Ready; state = conn.GetState() {
		if conn.Connect(); !conn.WaitForStateChange(ctx, state) {
			return fmt.Errorf("connecting to device-plugins/kubelet.sock: %w", ctx.Err())
		}
	}
	serve()
	_, err = deviceapi.NewRegistrationClient(conn).Register(ctx, request)
	return err
}

// StartDevicePlugin serves a plugin on a socket in device-plugins, and registers it.
func (r *Rig) StartDevicePlugin(resource, socket string, plugin *DevicePlugin) (stop func(), err error) {
	r.t.Helper()
	request := &deviceapi.RegisterRequest{Version: deviceapi.Version, ResourceName: resource, Endpoint: socket}
	err = RegisterDevicePlugin(r.t.Context(), r.RootDir, request, func() { stop = r.Serve(filepath.Join("device-plugins", socket), plugin.Register) })
	return stop, err
}
