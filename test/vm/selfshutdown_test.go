// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package vm

import (
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/fleet"
	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// shortLimit replaces the chart's hour on the machine. A tenth of it suffices for the host's reconnection.
const shortLimit = 150 * time.Second

const selfShutdownValues = `image: {repository: tombolo-dev/tombolo, tag: %s}
pools:
  - name: burst
    size: 1
    autoscale:
      shutdownAfter: 1h
      joinTimeout: 30m
      resources: {cpu: 1, memory: 1800Mi}
      extraArgs: [--install-flag=--leave-on-shutdown]
      driver: {image: %s, script: %q, env: [{name: CLOUD, value: %q}]}
`

// TestMachineShutsItselfDown follows a machine of the chart's autoscaler through two outages and the deletion of the release's namespace.
func TestMachineShutsItselfDown(t *testing.T) {
	s := startSiteCluster(t)
	qemu := s.prepareHypervisor(s.upstream, 1)
	s.importBinary(laterVersion)
	values := filepath.Join(s.workstation.Dir(), "values.yaml")
	must(t, os.WriteFile(values, fmt.Appendf(nil, selfShutdownValues, laterVersion, images.Busybox, fleet.CloudDriver, s.serveDriver(qemu)), 0o600))
	s.runOnWorkstation("helm install tombolo charts/tombolo --namespace tombolo --create-namespace --wait --values " + values + " > /dev/null")

	pod := s.start("tenant", untilTerminated, func(p *v1.Pod) {
		withSlowHook(p)
		p.Spec.NodeSelector = map[string]string{"type": "virtual-kubelet"}
		p.Spec.Tolerations = []v1.Toleration{{Operator: v1.TolerationOpExists}}
	})
	dir, _ := s.awaitEmulator(qemu)
	s.awaitOutput("head -n 1 "+timerScript, "limit=3600")
	poll.Eventually(t, 3*usual, "the host has joined within the pool's joinTimeout", func() error {
		_, err := s.cluster.Client().CoreV1().Nodes().Get(t.Context(), burstNode, metav1.GetOptions{})
		return err
	})
	s.await(pod, "is Ready", ready)
	s.awaitOutput("systemctl is-active cloud-final tombolo-self-shutdown || true", "active\nactive")
	s.runOnMachine("test -e /run/bootcmd-of-the-image")
	s.switchTimerOffAndOn()
	s.runOnMachine(fmt.Sprintf("sed -i 's/^limit=.*/limit=%.0f/; s/^period=.*/period=5/' %s && systemctl restart tombolo-self-shutdown",
		shortLimit.Seconds(), timerScript))
	// The console outlives the machine's disk.
	s.runOnMachine(`systemd-run --property=DefaultDependencies=no sh -c ` +
		`'until [ -s /var/hooks/done ]; do sleep 1; done; echo "preStop ran with an $(systemctl is-active tombolo-host) host" > /dev/console'`)
	const processes = "systemctl show --value --property=MainPID tombolo-host && pgrep --full '^sleep 1d'"
	before := s.runOnMachine(processes)

	s.loseLink(func() { s.runOnMachine("date --set '+7 days'") })
	s.loseLink(func() {})
	if after := s.runOnMachine(processes); after != before {
		t.Fatalf("the host process and the container have the PIDs %q after the outages, want %q as before", after, before)
	}

	begin := time.Now()
	s.kubectl("delete", "namespace", "tombolo", "--wait=false")
	s.awaitWithNode("the machine has powered off", func() error {
		if names, err := qemu.call(s.edge, nil, "list"); err != nil || names != "" {
			return fmt.Errorf("the driver lists %q (error: %w)", names, err)
		}
		return nil
	})
	took := time.Since(begin)
	t.Logf("The machine powered off %.0f s after the deletion of the namespace", took.Seconds())
	if took < shortLimit {
		t.Errorf("the machine powered off after %s, want at least %s", took, shortLimit)
	}
	console, err := os.ReadFile(filepath.Join(dir, "console.log"))
	must(t, err)
	for _, want := range []string{"preStop ran with an inactive host", "reboot: Power down"} {
		if !strings.Contains(string(console), want) {
			t.Errorf("the machine's console lacks %q", want)
		}
	}
}

const timerScript = "/var/lib/cloud/instance/tombolo-self-shutdown.sh"

// switchTimerOffAndOn follows each change with cloud-init's part of a boot.
func (s *site) switchTimerOffAndOn() {
	s.Helper()
	const boot = " && cloud-init single --name scripts-per-boot --frequency always"
	const state = "systemctl is-active tombolo-self-shutdown || true"
	s.runOnMachine("systemctl mask --now tombolo-self-shutdown" + boot)
	if got := s.runOnMachine(state); got != "inactive" {
		s.Fatalf("the masked timer is %s, want inactive", got)
	}
	s.runOnMachine("systemctl unmask tombolo-self-shutdown" + boot)
	s.awaitOutput(state, "active")
}

// loseLink drops the machine's packets to the pool for 90% of shortLimit, and waits until the link is back.
func (s *site) loseLink(meanwhile func()) {
	s.Helper()
	const count = "cat /var/lib/cloud/instance/tombolo-seconds-without-link-v1 2> /dev/null || echo none"
	end := time.Now().Add(shortLimit * 9 / 10)
	s.runOnMachine("ip route add blackhole " + s.worker.Address().String())
	meanwhile()
	time.Sleep(time.Until(end)) // the outage's length is the input
	counted := s.runOnMachine("ip route delete blackhole " + s.worker.Address().String() + " && { " + count + "; }")
	s.Logf("The timer has counted %s s", counted)
	if seconds, err := strconv.ParseFloat(counted, 64); err != nil || seconds <= shortLimit.Seconds()/2 {
		s.Fatalf("the timer has counted %s s, want more than half of the limit of %s", counted, shortLimit)
	}
	s.awaitOutput(count, "none")
}

// serveDriver runs the QEMU driver for the calls of fleet.CloudDriver, because a pod cannot start an emulator. It returns the URL.
func (s *site) serveDriver(qemu hypervisor) string {
	server := s.newServer(netip.AddrPortFrom(s.upstream, 0), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		out, err := qemu.call(s.edge, r.Body, strings.TrimPrefix(r.URL.Path, "/"), r.URL.Query().Get("name"))
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		_, _ = io.WriteString(w, out) // the autoscaler repeats a failed call
	}))
	server.Start()
	return server.URL
}

// call runs the QEMU driver, and returns its stdout.
func (h hypervisor) call(e *edge, stdin io.Reader, args ...string) (string, error) {
	cmd := e.cluster.Command(e.Context(), repository+"/deploy/drivers/qemu.sh", args...)
	cmd.Env = append(cmd.Env, h.env...)
	cmd.Env = append(cmd.Env, "TOMBOLO_DRIVER_PROTOCOL=1", "TOMBOLO_POOL=burst")
	cmd.Stdin, cmd.Stderr = stdin, os.Stderr
	out, err := cmd.Output()
	return string(out), err
}
