// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// resolvConfSite starts a site whose host uses a nameserver on loopback, which pods cannot reach.
func resolvConfSite(t *testing.T, name, link, resolvConf string) *tester {
	t.Helper()
	s := require(t).newSite(name)
	must(t, s.reachBy(link))
	s.nodeArgs = []string{"--resolv-conf=" + resolvConf}
	s.startFor(t)
	k := on(t, s)
	writeOnHost(k, "/etc/resolv.conf", "nameserver 127.0.0.2\nsearch host.test\n")
	return k
}

func writeOnHost(k *tester, path, content string) {
	k.Helper()
	_, err := k.host.Exec(k.Context(), "sh", "-c", `printf %s "$1" > "$0"`, path, content)
	must(k.T, err)
}

func resolvConfPod(k *tester) *v1.Pod {
	return k.create(k.pod("dns", "cat /etc/resolv.conf > /marks/dns", restart(v1.RestartPolicyNever), func(p *v1.Pod) { p.Spec.DNSPolicy = v1.DNSDefault }))
}

func requireResolvConf(k *tester, pod *v1.Pod, want string) {
	k.Helper()
	k.awaitPhase(pod, v1.PodSucceeded)
	if got := k.read("dns"); got != want {
		k.Errorf("the pod's resolv.conf is %q, want %q", got, want)
	}
}

func TestResolvConfNamesAFileOnTheHost(t *testing.T) {
	t.Parallel()
	const path, content = "/run/pods-resolv.conf", "search pods.test\nnameserver 192.0.2.7\noptions timeout:1\n"
	for _, link := range []string{"tls", "ssh", "reverse", "unix"} {
		t.Run(link, func(t *testing.T) {
			if link != "tls" {
				testbed.Long(t)
			}
			t.Parallel()
			k := resolvConfSite(t, "dns-"+link, link, path)
			writeOnHost(k, path, content)
			requireResolvConf(k, resolvConfPod(k), content)
		})
	}
}

func TestPodWaitsForAMissingResolvConf(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	const path, content = "/run/late-resolv.conf", "nameserver 192.0.2.7\n"
	k := resolvConfSite(t, "dns-late", "tls", path)
	pod := resolvConfPod(k)
	k.awaitEvent(pod, "FailedCreatePodSandBox", "reading --resolv-conf on the host: open "+path+": no such file or directory")
	writeOnHost(k, path, content)
	requireResolvConf(k, pod, content)
}

func TestEmptyResolvConfInheritsNothing(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	k := resolvConfSite(t, "dns-none", "tls", "")
	requireResolvConf(k, resolvConfPod(k), "search .\nnameserver 127.0.0.1\n")
}

func TestVolumeGIDAnnotationGrantsAccess(t *testing.T) {
	t.Parallel()
	k := on(t, require(t).calm)
	dir := filepath.Join(k.dir, "shared")
	must(t, os.Mkdir(dir, 0o770))
	must(t, os.Chown(dir, 0, 777))
	createPVAndPVC(k, "shared", v1.PersistentVolumeSource{HostPath: &v1.HostPathVolumeSource{Path: dir}}, v1.PersistentVolumeFilesystem, func(pv *v1.PersistentVolume) {
		pv.Annotations = map[string]string{"pv.beta.kubernetes.io/gid": "777"}
	})
	k.awaitPhase(k.create(k.pod("member", "ls /shared && id -G > /marks/groups", restart(v1.RestartPolicyNever),
		volumes(map[string]v1.VolumeSource{"shared": claim("shared", false)}), func(p *v1.Pod) {
			p.Spec.SecurityContext = &v1.PodSecurityContext{RunAsUser: new(int64(1234)), RunAsGroup: new(int64(1234))}
		})), v1.PodSucceeded)
	if got := strings.TrimSpace(k.read("groups")); got != "1234 777" {
		t.Errorf("the container has the groups %q, want 1234 and 777", got)
	}
}
