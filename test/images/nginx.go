// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package images

import "context"

// Nginx returns an image of Debian's nginx binary, with the user and the directories that it expects. It has no configuration.
func Nginx(ctx context.Context, binary string, names ...string) (Image, error) {
	layer, err := withProgram(ctx, Layer{
		{Path: "/etc/group", Mode: 0o644, Data: groupList + "nogroup:x:65534:\n"},
		{Path: "/etc/passwd", Mode: 0o644, Data: userList},
		{Path: "/run", Folder: true},
		{Path: "/var/lib/nginx", Folder: true},
		{Path: "/var/log/nginx", Folder: true},
	}, File{Path: "/usr/sbin/nginx", Source: binary})
	return Image{Names: names, Layers: []Layer{layer}, Settings: Settings{Env: []string{defaultPath}, Cmd: []string{"nginx"}}}, err
}
