// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package vm

import (
	"fmt"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
)

// reportSynchronized does what an NTP client does after it has set the clock. It calls adjtimex (159 on amd64) with ADJ_STATUS and
// ADJ_MAXERROR, and fails unless the kernel then returns TIME_OK.
const reportSynchronized = `perl -e 'my $timex = pack("l x204", 0x14); exit(syscall(159, $timex) != 0)'`

// TestOfflineHostOutlastsAStepOfItsClock gives a host a time server that is three days behind, and the true time during an outage.
func TestOfflineHostOutlastsAStepOfItsClock(t *testing.T) {
	e := bootEdge(t, Options{Reboots: true})
	e.writeMachineFile("/etc/tombolo/environment", "TOMBOLO_OFFLINE_MAX=24h\n")
	e.runOnMachine("systemctl restart tombolo-host")
	e.restartNode("--offline")
	e.synchronizeClock(time.Now().Add(-72 * time.Hour))
	e.run("app", "echo -n x >> /marks/app; exec sleep 1d", func(p *v1.Pod) {
		p.Spec.Tolerations = []v1.Toleration{{Operator: v1.TolerationOpExists}}
		marks := &v1.HostPathVolumeSource{Path: "/srv/marks", Type: new(v1.HostPathDirectoryOrCreate)}
		p.Spec.Volumes = append(p.Spec.Volumes, v1.Volume{Name: "marks", HostPath: marks})
		c := &p.Spec.Containers[0]
		c.VolumeMounts = append(c.VolumeMounts, v1.VolumeMount{Name: "marks", MountPath: "/marks"})
	})
	e.awaitOutput(`grep -l '"phase":"Running"' /var/lib/tombolo/pods/*/plugins/checkpoint | wc -l`, "1")
	// The host saves its synchronized clock within a minute.
	e.awaitOutput(`grep -c '"wall"' /var/lib/tombolo/offline/state || true`, "1")
	e.stopNode()
	e.awaitOutput(offlineEngineState, "Running")

	t.Log("The time server is corrected, and the container crashes.")
	e.synchronizeClock(time.Now())
	e.runOnMachine("pkill -KILL --full '^sleep 1d'")
	e.awaitOutput("cat /srv/marks/app", "xx")
	e.awaitOutput(offlineEngineState, "Running")

	t.Log("The next boot does not count the step as time without power.")
	must(t, e.machine.Reboot(t.Context()))
	e.synchronizeClock(time.Now())
	e.awaitOutput("cat /srv/marks/app", "xxx")
	e.awaitOutput(offlineEngineState, "Running")

	t.Log("Two days without power end offline operation.")
	must(t, e.machine.Reboot(t.Context()))
	e.synchronizeClock(time.Now().Add(48 * time.Hour))
	e.awaitOutput(offlineEngineState, "Expired")
}

const offlineEngineState = `tombolo host status --output json | grep -A1 '"standby"' | sed -n 's/.*"state": "\(.*\)".*/\1/p'`

func (e *edge) synchronizeClock(now time.Time) {
	e.Helper()
	e.runOnMachine(fmt.Sprintf("date --set=@%d && %s", now.Unix(), reportSynchronized))
}
