// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package timing

import (
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testnet"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/prereq"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// reconnectLimit is how soon after the start of a new host process a client that reconnects by name must get a response. It is the goal of
// 3 s with a margin for a loaded machine, and less than the 5 s that a lost DNS query costs.
const reconnectLimit = 4 * time.Second

// withMachineBinaries gives a pod this machine's binaries and their libraries.
func withMachineBinaries(p *v1.Pod) {
	for _, dir := range []string{"usr", "lib", "lib64"} {
		if _, err := os.Stat("/" + dir); err == nil {
			p.Spec.Volumes = append(p.Spec.Volumes, v1.Volume{Name: dir, HostPath: &v1.HostPathVolumeSource{Path: "/" + dir}})
			p.Spec.Containers[0].VolumeMounts = append(p.Spec.Containers[0].VolumeMounts, v1.VolumeMount{Name: dir, MountPath: "/" + dir, ReadOnly: true})
		}
	}
}

// requirePostgres returns the directory of this machine's PostgreSQL binaries.
func requirePostgres(t *testing.T) string {
	t.Helper()
	servers, _ := filepath.Glob("/usr/lib/postgresql/*/bin/postgres")
	if len(servers) == 0 {
		prereq.Missing(t, errors.New("PostgreSQL is not installed: install Debian's package postgresql"))
	}
	return filepath.Dir(servers[0])
}

// startPostgres runs PostgreSQL behind the Service "db", and returns its pod without waiting for it.
func startPostgres(cluster *framework.Fixture, bin string) *v1.Pod {
	cluster.Helper()
	db := cluster.CreatePod(cluster.NewPod("db", bin+`/initdb --no-sync -U postgres -A trust /tmp/db && echo "host all all all trust" >>/tmp/db/pg_hba.conf &&
		exec `+bin+`/postgres -D /tmp/db -h '*' -k /tmp`, framework.TolerateAllTaints, testnet.InGroups("db"), withMachineBinaries, func(p *v1.Pod) {
		p.Spec.SecurityContext = &v1.PodSecurityContext{RunAsUser: new(int64(65534))}
	}))
	testnet.CreateService(cluster, "db", "db", func(s *v1.ServiceSpec) { s.Ports = []v1.ServicePort{{Port: 5432, TargetPort: intstr.FromInt32(5432)}} })
	return db
}

// TestPostgresClientReconnectsAfterHostRestart runs psql, and so glibc's resolver, against PostgreSQL on a kubelet node.
func TestPostgresClientReconnectsAfterHostRestart(t *testing.T) {
	testbed.Long(t)
	bin := requirePostgres(t)
	cluster := testnet.StartCluster(t, testbed.Options{})
	startPostgres(cluster, bin)
	f := testnet.CreateIsolatedHost(t, cluster, "edge", func(node *framework.Node) { node.Bare = true })
	testnet.RunNode(f)
	framework.Must(t, f.AwaitNodeReady(t.Context()))
	f.CreatePod(f.NewPod("psql", `while :; do
		printf '%s\n' 'select (extract(epoch from clock_timestamp()) * 1000)::bigint from pg_sleep(0.2) \watch 0.01' |
			`+bin+`/psql -h db -U postgres -At >>/marks/answers 2>>/marks/errors
		echo "psql exited at $(date +%T.%N)" >>/marks/errors; sleep 0.1
	done`, withMachineBinaries))
	f.AwaitMarkLines("answers", 2)

	for i, kill := range []bool{false, true, false, true} {
		if i == 2 { // the Service's name must not depend on the host's nameserver
			testnet.InNetwork(f, "iptables -I OUTPUT -p udp --dport 53 -j DROP")
		}
		if kill {
			f.KillHostProcess(t)
		} else {
			framework.Must(t, f.HostProcess.Stop(t.Context()))
		}
		started := time.Now()
		framework.Must(t, f.StartHostProcess())
		var took time.Duration
		poll.Eventually(t, framework.Timeout, "an answer after the restart", func() error {
			for line := range strings.FieldsSeq(f.ReadMark("answers")) {
				if millis, err := strconv.ParseInt(line, 10, 64); err == nil && time.UnixMilli(millis).After(started) {
					took = time.UnixMilli(millis).Sub(started)
					return nil
				}
			}
			return poll.ErrNotYet
		})
		if t.Logf("killed %t at %s: the next answer came after %.1f s", kill, started.Format(time.StampMilli), took.Seconds()); took > reconnectLimit {
			t.Errorf("the client got no answer within %v", reconnectLimit)
		}
	}
	if log := f.ReadMark("errors"); t.Failed() || strings.Contains(log, "could not translate host name") || strings.Contains(log, "refused") {
		t.Errorf("the client's errors:\n%s", log)
	}
}
