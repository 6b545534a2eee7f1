// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package vm

import (
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// cloudInitConfig keeps cloud-init away from metadata services and from the network's configuration. It omits the modules that the user
// data does not need, because the CPU is emulated.
const cloudInitConfig = `datasource_list: [ NoCloud ]
network: {config: disabled}
cloud_init_modules: [bootcmd, set_hostname]
cloud_config_modules: [runcmd]
cloud_final_modules: [scripts-per-boot, scripts-user]
bootcmd: [touch /run/bootcmd-of-the-image]
runcmd: [echo runcmd of the image]
`

// hypervisor is the environment of the QEMU driver. It has one address, so it can run one machine.
type hypervisor struct {
	env      []string
	stateDir string
}

// prepareHypervisor prepares a Debian image that has cloud-init, and neither containerd nor tombolo. It starts no machine, but e.machine
// reaches the one that the driver starts. upstream is the result of serveUpstreams.
func (e *edge) prepareHypervisor(upstream netip.Addr, cpus int) hypervisor {
	e.Helper()
	cache, err := testbed.CacheDir()
	must(e.T, err)
	img, err := provideImage(e.Context(), cache, os.Stdout, system{extra: []string{"cloud-init"}})
	must(e.T, err)
	port, err := e.cluster.AddPort(e.Context(), nodeName)
	must(e.T, err)
	address := port.Address().Addr()
	access, keys, err := newLogin(address)
	must(e.T, err)
	e.machine = &Machine{name: nodeName, image: img, port: port, login: access}

	e.newServer(netip.AddrPortFrom(upstream, 80), http.FileServer(http.Dir(img.repository()))).Start()
	h := hypervisor{stateDir: filepath.Join(e.cluster.StateDir(), "qemu")}
	payload, err := makePayload(e.Context(), h.stateDir, append(keys,
		File{Path: "/etc/machine-id", Data: machineID(port.PodCIDR()) + "\n"},
		File{Path: "/etc/cloud/cloud.cfg.d/99-test.cfg", Data: cloudInitConfig},
		File{Path: "/etc/apt/sources.list", Data: "deb [trusted=yes] http://" + packageServer + "/ ./\n"},
		File{Path: "/etc/hosts", Data: fmt.Sprintln("127.0.0.1 localhost\n"+upstream.String(), k8sRegistry, dockerHub, packageServer)},
		File{Path: "/etc/ssl/certs/testbed.pem", Source: e.cluster.CAFile()},
	), nil)
	must(e.T, err)
	// The machine is its own gateway, so that no packet leaves the testbed's network.
	arguments := hardware{
		name:    nodeName,
		image:   img,
		payload: payload,
		tap:     port.Interface(),
		address: port.Address(),
		gateway: address,
		reboots: true,
		cpus:    cpus,
	}.arguments()
	h.env = []string{
		"QEMU_STATE_DIR=" + h.stateDir, "QEMU_IMAGE=" + img.disk(), "QEMU_IMAGE_FORMAT=raw", "QEMU_ARGS='" + strings.Join(arguments, "' '") + "'",
	}
	e.Cleanup(func() {
		if e.Failed() {
			h.report(e)
		}
		e.machine.drop()
	})
	return h
}

// machines returns the driver's directory of each machine.
func (h hypervisor) machines() []string {
	dirs, _ := filepath.Glob(filepath.Join(h.stateDir, "*", "*")) // the pattern is valid
	return dirs
}

// report logs the diagnostics of the machine, if it exists.
func (h hypervisor) report(e *edge) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	events, err := e.cluster.Kubectl(ctx, "get", "events", "--sort-by=.lastTimestamp")
	e.Logf("The events (%v):\n%s", err, events)
	for _, dir := range h.machines() {
		out, err := e.machine.Run(ctx, "cat /var/log/cloud-init-output.log; journalctl --no-pager --lines 100")
		e.Logf("The console ends with:\n%s\nThe machine's logs (%v):\n%s", tail(filepath.Join(dir, "console.log"), 25), err, out)
	}
}
