// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package images

import "context"

// Nginx returns an image of Debian's nginx binary, with the user and the directories that it expects. It has no configuration.
func Nginx(ctx context.Context, binary string, names ...string) (Image, error) {
	program, err := withProgram(ctx, nil, File{Path: "/usr/sbin/nginx", Source: binary})
	return NginxFrom(program, names...), err
}

// NginxFrom is like Nginx, for a layer that has /usr/sbin/nginx and its libraries.
func NginxFrom(program Layer, names ...string) Image {
	layer := append(Layer{
		{Path: "/etc/group", Mode: 0o644, Data: groupList + "nogroup:x:65534:\n"},
		{Path: "/etc/passwd", Mode: 0o644, Data: userList},
		{Path: "/run", Folder: true},
		{Path: "/var/lib/nginx", Folder: true},
		{Path: "/var/log/nginx", Folder: true},
	}, program...)
	return Image{Names: names, Layers: []Layer{layer}, Settings: Settings{Env: []string{defaultPath}, Cmd: []string{"nginx"}}}
}
