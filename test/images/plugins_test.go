// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package images

import (
	"slices"
	"testing"
)

func TestStandInsShareALayerAndDifferInTheirEntrypoint(t *testing.T) {
	plugin, attacher := pluginImage(nil, HostPathPlugin, "binary"), pluginImage(nil, CSIAttacher, "binary")
	if !slices.Equal(plugin.Layers[1], attacher.Layers[1]) {
		t.Errorf("layers %v and %v differ", plugin.Layers[1], attacher.Layers[1])
	}
	for want, image := range map[string]Image{"/hostpathplugin": plugin, "/csi-attacher": attacher} {
		link := Layer{{Path: want, Link: image.Layers[1][0].Path}}
		if !slices.Equal(image.Settings.Entrypoint, []string{want}) || image.Settings.Cmd != nil || !slices.Equal(image.Layers[2], link) {
			t.Errorf("%s: settings %+v, last layer %v", image.Names, image.Settings, image.Layers[2])
		}
	}
}
