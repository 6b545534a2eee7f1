// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package vm

import (
	"cmp"
	"context"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tombolo-dev/tombolo/test/images"
)

// powerSite is a site with the README's Helm release, whose machine can lose its power and its uplink.
type powerSite struct {
	*site
	// uplink is the address of the machine's registries and package server.
	uplink     netip.Addr
	registries *http.ServeMux
	offline    atomic.Bool

	// version is the Helm release's, and spare is the target of the next upgrade.
	version, spare string
	// sums has the checksum of each version's binary.
	sums map[string]string

	joined  bool
	lastCut time.Time
	// pods are all pods that the current machine has had, including the deleted ones.
	pods []*sitePod
	// names counts the pods and images.
	names int
	// files is the pods' volume. settings is their environment, so an update of it changes only the checkpoint.
	files, settings siteConfig
}

// startPowerSite returns a site whose machine has not joined.
func startPowerSite(t *testing.T) *powerSite {
	t.Helper()
	s := &powerSite{
		site:       startSiteCluster(t),
		registries: http.NewServeMux(),
		version:    "98.0.0",
		spare:      laterVersion,
		sums:       map[string]string{},
		files:      siteConfig{name: "files"},
		settings:   siteConfig{name: "settings"},
	}
	s.runOnWorkstation("go install -ldflags='-s -w' ./cmd/kubectl-tombolo")
	s.importVersion(s.version)
	s.importVersion(s.spare)
	s.deployVersion("--wait")
	must(t, s.advance(&s.files))
	must(t, s.advance(&s.settings))

	archive, err := s.cluster.ImageArchive(t.Context())
	must(t, err)
	s.registries.Handle(k8sRegistry+"/", asOrigin(k8sRegistry, s.openRegistry(archive)))
	s.uplink = s.serveRegistries(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if s.offline.Load() {
			panic(http.ErrAbortHandler)
		}
		s.registries.ServeHTTP(w, r)
	}))
	s.boot(Options{NoContainerd: true, PersistentDisk: true, CPUs: 1, Suite: cmp.Or(os.Getenv("TOMBOLO_VM_DEBIAN"), "bookworm")})
	t.Cleanup(s.reportDamage)
	s.servePackages(s.uplink)
	s.provisionDurably()
	return s
}

func (s *powerSite) importVersion(version string) { s.sums[version] = s.sum(s.importBinary(version)) }

// importBinary gives the cluster's worker an image, which is faster than make publish. It returns the image's binary.
func (s *site) importBinary(version string) string {
	binary := s.build("main.version=" + version)
	must(s.T, images.WriteFile(binary+".tar", images.Tombolo(binary, version)))
	must(s.T, s.worker.ImportImages(s.Context(), binary+".tar"))
	return binary
}

func (s *powerSite) deployVersion(flags string) { s.deployEdgePool(s.version, flags) }

// deployEdgePool uses the README's values. The pool has only one slot, so that a join fails if an earlier one has leaked it.
func (s *site) deployEdgePool(version, flags string) {
	s.runOnWorkstation("helm upgrade --install tombolo charts/tombolo --namespace tombolo --create-namespace --set image.tag=" + version +
		" --values test/chart/image.yaml --set 'pools[0].name=edge,pools[0].size=1,pools[0].profile=edge' " + flags + " > /dev/null")
}

// provisionDurably has the test's only sync, which precedes the installation.
func (s *powerSite) provisionDurably() {
	s.provision(s.uplink)
	s.runOnMachine("sync")
}

// replaceMachine retires the machine as a lost one, and boots a new one.
func (s *powerSite) replaceMachine() {
	must(s.T, s.machine.CutPower())
	s.runOnWorkstation("kubectl tombolo remove --force --delete-emptydir-data --timeout 0s " + edgeNode)
	s.joined, s.pods = false, nil
	must(s.T, s.machine.Reimage(s.Context()))
	must(s.T, s.machine.PowerOn(s.Context()))
	s.provisionDurably()
}

func (s *powerSite) ensureJoined() {
	if !s.joined {
		s.runOnWorkstation(addHost)
		s.joined = true
	}
}

// setOffline cuts or restores the machine's paths to the cluster and the registries. The test can still log in.
func (s *powerSite) setOffline(offline bool) {
	s.offline.Store(offline)
	verb := "delete"
	if offline {
		verb = "add"
	}
	_, err := s.worker.Exec(s.Context(), "ip", "route", verb, "blackhole", s.machine.Address().String())
	must(s.T, err)
}

const siteCtr = "ctr --address /run/tombolo-containerd/containerd.sock --namespace k8s.io"

const damageScript = `exec 2>&1; set -x
find /var/lib/cni /var/lib/tombolo* /var/lib/apt /var/lib/dpkg /etc/tombolo /opt/tombolo /usr/local/bin -type f -empty
find /var/lib/cni /var/lib/tombolo -ls
dpkg --audit
tombolo host status
for kind in images containers tasks snapshots leases; do ` + siteCtr + ` $kind list; done`

// reportDamage adds the empty files, containerd's objects and the node's log to the diagnostics of a failed test.
func (s *powerSite) reportDamage() {
	if !s.Failed() {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	state, stateErr := s.machine.Run(ctx, damageScript)
	log, logErr := s.cluster.Kubectl(ctx, "logs", "--namespace=tombolo", "--selector=app.kubernetes.io/instance=tombolo", "--prefix", "--tail=-1")
	file := filepath.Join(s.cluster.LogDir(), nodeName+"-state.log")
	must(s.T, os.WriteFile(file, []byte(state+log), 0o644))
	s.Logf("state of the machine (%v) and log of its node (%v): %s", stateErr, logErr, file)
}
