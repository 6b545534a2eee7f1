// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"
	"encoding/json"
	"path/filepath"
	"slices"

	"google.golang.org/protobuf/types/known/emptypb"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	imagemirrorpb "github.com/tombolo-dev/tombolo/internal/feature/imagemirror/pb"
)

const pluginsMethod = "/containerd.services.introspection.v1.Introspection/Plugins"

func (m *Mirror) inspect(ctx context.Context) *imagemirrorpb.InspectResponse {
	dir := m.opts.Config.Dir
	response := &imagemirrorpb.InspectResponse{ConfigDir: dir}
	if m.entries.layout != nil {
		response.OwnerRegistries = m.entries.layout.ownerRegistries()
	}
	isDir := func(path string) bool { return dir != "" && filepath.Clean(path) == filepath.Clean(dir) }
	if path := m.configPathInStatus(ctx); path != nil {
		response.RuntimeConfigPath, response.RuntimeReadsDir = path, slices.ContainsFunc(filepath.SplitList(*path), isDir)
	} else if path := m.configPathInPlugins(ctx); path != nil {
		// These versions pull with the transfer service, which takes a list for the name of one directory.
		response.RuntimeConfigPath, response.RuntimeReadsDir = path, isDir(*path)
	}
	return response
}

func (m *Mirror) inspectRegistry(registry string) *imagemirrorpb.InspectResponse {
	owners, err := m.entries.ownerEntry(registry)
	if err != nil {
		return &imagemirrorpb.InspectResponse{DirectReason: err.Error()}
	}
	return &imagemirrorpb.InspectResponse{OwnerMirrors: owners.hasMirrors}
}

// configPathInStatus returns the config_path of containerd 1.x, or nil.
func (m *Mirror) configPathInStatus(ctx context.Context) *string {
	status, err := runtimeapi.NewRuntimeServiceClient(m.opts.Runtime).Status(ctx, &runtimeapi.StatusRequest{Verbose: true})
	var config struct {
		Registry struct {
			ConfigPath *string `json:"configPath"`
		} `json:"registry"`
	}
	if err != nil || json.Unmarshal([]byte(status.GetInfo()["config"]), &config) != nil {
		return nil
	}
	return config.Registry.ConfigPath
}

// configPathInPlugins returns the config_path of a recent containerd 2.x, or nil.
func (m *Mirror) configPathInPlugins(ctx context.Context) *string {
	var response imagemirrorpb.RuntimePlugins
	if m.opts.Runtime.Invoke(ctx, pluginsMethod, &emptypb.Empty{}, &response) != nil {
		return nil
	}
	for _, plugin := range response.GetPlugins() {
		if path, ok := plugin.GetExports()["RegistryConfigPath"]; ok {
			return &path
		}
	}
	return nil
}
