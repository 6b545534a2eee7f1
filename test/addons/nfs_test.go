// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build addons

package addons

import (
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/test/poll"
)

const (
	claimed = "persistentVolumeClaim: {claimName: share}"
	// listShare prints the names and the content of all files on the share.
	listShare = "cd /srv/share && grep -r . . | sort"
	// shareMounts counts the mounts of shares on a machine, which include those of subPaths.
	shareMounts = "grep -c :/srv/share /proc/mounts || true"
)

// TestNFS runs in steps, each of which builds on the earlier ones.
func TestNFS(t *testing.T) {
	s := startNFSSite(startClusterWithoutHost(t, "--set", "pools[0].profile=edge"))
	s.install()
	s.apply("testdata/nfs-claims.yaml", "<server>", s.server.Address().String())
	for _, step := range []struct {
		name string
		run  func(nfsSite)
	}{
		{"a missing helper and a policy are events", rejectMounts},
		{"a volume's settings apply", applySettings},
		{"an offline host mounts its share after a reboot", rebootOffline},
		{"a stopped server delays only its own pods", stopTheServer},
		{"each removal keeps the share's files", removeInEachWay},
		{"pods on the host and on an ordinary node share files", shareFiles}, // last, because the kubelet takes one of two CPUs
	} {
		passed := t.Run(step.name, func(t *testing.T) {
			sub := s
			sub.T, sub.release.T = t, t
			step.run(sub)
		})
		if !passed {
			t.FailNow()
		}
	}
}

// rejectMounts leaves the pod guest running, under a policy.
func rejectMounts(s nfsSite) {
	s.run(s.machine, "mv /sbin/mount.nfs /sbin/moved")
	s.create("guest", claimed)
	s.awaitFailedMount("guest", `MountVolume.SetUp failed for volume "share" : .*install the package nfs-common`)
	s.allowServers()
	s.run(s.machine, "mv /sbin/moved /sbin/mount.nfs")
	s.awaitFailedMount("guest", `host policy does not allow the NFS server .* \(allow.nfsServers\)`)
	s.allowServers(s.server.Address().String())
	s.await("running", "logs", "guest")

	s.create("typo", strings.Replace(s.inline(), "/srv/share", "'/srv/$(touch typo)'", 1))
	s.awaitFailedMount("typo", `mounting .*:/srv/\$\(touch typo\) failed: .*mount.nfs: `)
	s.kubectl("delete", "pod", "typo")
}

func applySettings(s nfsSite) {
	s.awaitOn(s.machine, "grep -c '/kubernetes.io~nfs/share nfs4 rw,noatime,vers=4.1,' /proc/mounts", "1")
	s.await(`kubelet_volume_stats_capacity_bytes\S*persistentvolumeclaim="share"`, "get", "--raw", "/api/v1/nodes/"+hostNode+"/proxy/metrics")
	s.start("read-only", s.inline("readOnly: true"))
	s.await("Read-only file system", "logs", "read-only")
	// Version 3 needs rpc.statd, which the helper starts from within the host's restricted unit.
	s.start("version3", "persistentVolumeClaim: {claimName: version3}")
	s.awaitOn(s.server, "cat /srv/share/starts/version3", "started")
	s.kubectl("delete", "pods", "read-only", "version3")
}

func rebootOffline(s nfsSite) {
	s.awaitOn(s.machine, `grep -l '"phase":"Running"' /var/lib/tombolo/pods/*/plugins/checkpoint | wc -l`, "1")
	s.release.kubectl("scale", "statefulset/tombolo-burst", "--replicas=0")
	s.release.await("^$", "get", "pod", "tombolo-burst-0", "--ignore-not-found")
	s.must(s.machine.Reset(s.Context()))
	s.awaitOn(s.server, "grep -c started /srv/share/starts/guest", "2")
	s.release.kubectl("scale", "statefulset/tombolo-burst", "--replicas=1")
	s.await("started", "exec", "guest", "--", "cat", "/share/starts/guest")
}

func stopTheServer(s nfsSite) {
	s.run(s.server, "systemctl stop nfs-server")
	s.create("waiting", s.inline())
	s.awaitFailedMount("waiting", "mounting .*:/srv/share (failed|timed out)")
	summary := []string{"get", "--raw", "/api/v1/nodes/" + hostNode + "/proxy/stats/summary"}
	poll.Eventually(s.T, timeout, "a thread of the host waits for the volume's usage", func() error {
		s.await(`"name": ?"guest"`, summary...)
		_, err := s.machine.Run(s.Context(), "grep -q rpc_wait /proc/$(systemctl show --value --property=MainPID tombolo-host)/task/*/wchan")
		return err
	})
	if result := s.run(s.machine, "systemctl stop tombolo-host && systemctl show --value --property=Result tombolo-host"); result != "success" {
		s.Errorf("the host stopped with the result %q", result)
	}
	s.run(s.machine, "systemctl start tombolo-host")
	s.start("bystander", "emptyDir: {}")
	s.await(`"name": ?"bystander"`, summary...)
	s.kubectl("delete", "pods", "bystander", "waiting")
	s.run(s.server, "systemctl start nfs-server")
	s.await("started", "exec", "guest", "--", "cat", "/share/starts/guest")
	s.kubectl("delete", "pod", "guest")
	s.run(s.machine, "rm /etc/tombolo/environment")
}

func removeInEachWay(s nfsSite) {
	for _, server := range []string{"start", "stop"} {
		for _, removal := range []string{"pod", "leave", "reset", "uninstall"} {
			s.Logf("The removal %q after systemctl %s nfs-server", removal, server)
			name := removal + "-" + server
			s.start(name, s.inline())
			files := s.run(s.server, listShare)
			if mounts := s.run(s.machine, shareMounts); mounts != "2" || !strings.Contains(files, name+":started") {
				s.Fatalf("the host has %s mounts, and the share has:\n%s", mounts, files)
			}
			s.run(s.server, "systemctl "+server+" nfs-server")
			s.remove(name, removal)
			if mounts := s.run(s.machine, shareMounts); mounts != "0" {
				s.Errorf("%s mounts remain", mounts)
			}
			s.run(s.server, "systemctl start nfs-server")
			if removal != "pod" {
				s.await("^$", "get", "node/"+hostNode, "pod/"+name, "--ignore-not-found")
				s.install()
			}
			if now := s.run(s.server, listShare); now != files {
				s.Fatalf("the share has:\n%s\nIt had:\n%s", now, files)
			}
		}
	}
}

// remove removes a pod from the host. The host's commands get no drain, so that they meet the mounted share themselves.
func (s nfsSite) remove(pod, removal string) {
	s.Helper()
	switch removal {
	case "pod":
		s.kubectl("delete", "pod", pod)
	case "leave":
		s.run(s.machine, "tombolo host leave --timeout 0s")
	case "reset":
		s.run(s.machine, "systemctl stop tombolo-host && tombolo host reset --force")
		s.release.kubectl("exec", "statefulset/tombolo-burst", "--", "tombolo", "token", "revoke", hostNode)
	case "uninstall":
		s.run(s.machine, "tombolo host uninstall --force --timeout 0s")
	}
}

func shareFiles(s nfsSite) {
	s.joinVMNode(s.server)
	s.apply("testdata/nfs-ordinary.yaml")
	for name, volume := range map[string]string{"lan": claimed, "service": "nfs: {server: nfs.files.svc.cluster.local, path: /srv/share}"} {
		s.create(name, volume)
		s.await("^from the node$", "exec", name, "--", "cat", "/share/node")
		s.await("^started$", "exec", "ordinary", "--", "cat", "/share/starts/"+name)
	}
}
