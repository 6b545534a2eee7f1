// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build addons

package addons

import (
	"strconv"
	"testing"
	"time"
)

const (
	// writerLog prints the file of the pod writer in one line.
	writerLog = "xargs < /srv/share/writer/log"
	// shutdownJournal prints the previous boot's journal from the start of its shutdown.
	shutdownJournal = "journalctl --boot -1 --output short-unix | sed -n '/System is rebooting/,$p'"
)

// TestNFSBehindAService uses a share whose traffic the host process relays.
func TestNFSBehindAService(t *testing.T) {
	s := startNFSSite(startClusterWithoutHost(t, "--set", "pools[0].profile=edge"))
	s.install()
	s.apply("testdata/nfs-service.yaml", "<server>", s.server.Address().String())
	s.awaitOn(s.server, writerLog, "started")

	t.Log("A restart of the service stops no container, and a reboot keeps the last write")
	s.run(s.machine, "systemctl restart tombolo-host")
	s.await("^started$", "exec", "writer", "--", "cat", "/part/log")
	s.rebootWithin(90 * time.Second)
	s.awaitOn(s.server, writerLog, "started stopped started")
	s.await("^1$", "get", "pod", "writer", "--output", "jsonpath={..restartCount}")

	t.Log("A container that restarts after umount -l gets its share")
	point := s.run(s.machine, "echo /var/lib/tombolo/pods/*/volumes/kubernetes.io~nfs/share")
	s.run(s.machine, "umount -l "+point+" && echo precious > "+point+"/local")
	_, _ = s.tryKubectl("exec", "writer", "--", "kill", "-USR1", "1") // the exit can kill the command too
	s.awaitOn(s.server, writerLog, "started stopped started started")

	t.Log("A reboot without the link gives up on the share")
	s.release.kubectl("scale", "statefulset/tombolo-burst", "--replicas=0")
	s.release.await("^$", "get", "pod", "tombolo-burst-0", "--ignore-not-found")
	s.rebootWithin(170 * time.Second)
	s.release.kubectl("scale", "statefulset/tombolo-burst", "--replicas=1")
	s.awaitOn(s.server, writerLog, "started stopped started started started")

	t.Log("The pod's deletion keeps and reports the file in the mount point")
	s.kubectl("delete", "pod", "writer", "--grace-period=1", "--wait=false")
	s.await(point+" has files", "get", "events", "--field-selector", "reason=FailedUnmount")
	s.awaitOn(s.machine, "cat "+point+"/local", "precious")

	t.Log("The event for a subPath that root_squash denies has the cause")
	s.run(s.server, "sed -i s/no_root_squash/root_squash/ /etc/exports && exportfs -r") //nolint:misspell // the name of a program
	s.create("squashed", "nfs: {server: nas.files.svc, path: /srv/share}")
	s.await("failed to create subPath directory .*: permission denied", "get", "events", "--field-selector", "involvedObject.name=squashed")
}

// rebootWithin reboots the host in order, and limits the time until its next kernel starts.
func (s nfsSite) rebootWithin(limit time.Duration) {
	s.Helper()
	start := time.Now()
	s.must(s.machine.Reboot(s.Context()))
	uptime, err := strconv.Atoi(s.run(s.machine, "cut -d . -f 1 /proc/uptime"))
	s.must(err)
	took := time.Since(start) - time.Duration(uptime)*time.Second
	s.Logf("The shutdown took %s:\n%s", took, s.run(s.machine, shutdownJournal))
	if took > limit {
		s.Errorf("the shutdown took longer than %s", limit)
	}
}
