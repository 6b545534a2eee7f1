// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package reset

import (
	"os"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/tombolo-dev/tombolo/internal/pluginapi"
)

func TestPluginSocketsAndRecordsAreRemovedButNotTheFilesOfDrivers(t *testing.T) {
	f := newFixture(t)
	f.Force = true
	f.write("root/plugin-records/claims/a.json", "root/plugin-records/.reserve", "root/plugins/driver/data")
	for _, dir := range []string{"driver", "volumeDevices/staging"} {
		f.must(os.MkdirAll(f.path("root/"+pluginapi.CSIDir+"/"+dir), 0o750))
	}
	for _, socket := range []string{"plugins_registry/a.sock", "device-plugins/kubelet.sock", "plugins/driver/csi.sock", "plugins/other/dra.sock"} {
		f.write("root/" + socket)
		f.must(os.Remove(f.path("root/" + socket)))
		f.must(unix.Mknod(f.path("root/"+socket), unix.S_IFSOCK|0o600, 0))
	}
	if report := f.reset(); len(report.Left) != 1 || !strings.HasSuffix(report.Left[0], ": plugins") {
		t.Errorf("left = %q, want the driver's directory", report.Left)
	}
	f.wantFiles(append([]string{"root", "root/lock", "root/pods", "root/plugins", "root/plugins/driver", "root/plugins/driver/data"}, afterReset...)...)
	f.must(os.Remove(f.path("root/plugins/driver/data")))
	f.reset()
	f.wantFiles(afterReset...)
}

func TestRecordsStayWhileAVolumeIsStaged(t *testing.T) {
	f := newFixture(t)
	f.Force = true
	kept := []string{"root/plugin-records/volumes/a.json", "root/" + pluginapi.CSIDir + "/driver/hash/vol_data.json"}
	f.write(kept...)
	f.reset()
	for _, name := range kept {
		if !exists(f.path(name)) {
			t.Errorf("%s was removed", name)
		}
	}
}
