// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testnet

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/prereq"
)

// WithMachineBinaries gives a pod this machine's binaries and their libraries.
func WithMachineBinaries(p *v1.Pod) {
	for _, dir := range []string{"usr", "lib", "lib64"} {
		if _, err := os.Stat("/" + dir); err == nil {
			p.Spec.Volumes = append(p.Spec.Volumes, v1.Volume{Name: dir, HostPath: &v1.HostPathVolumeSource{Path: "/" + dir}})
			p.Spec.Containers[0].VolumeMounts = append(p.Spec.Containers[0].VolumeMounts, v1.VolumeMount{Name: dir, MountPath: "/" + dir, ReadOnly: true})
		}
	}
}

// RequirePostgres returns the directory of this machine's PostgreSQL binaries.
func RequirePostgres(t *testing.T) string {
	t.Helper()
	servers, _ := filepath.Glob("/usr/lib/postgresql/*/bin/postgres")
	if len(servers) == 0 {
		prereq.Missing(t, errors.New("PostgreSQL is not installed: install Debian's package postgresql"))
	}
	return filepath.Dir(servers[0])
}

// StartPostgres runs PostgreSQL on f's node behind a Service of the same name, and returns its pod without waiting for it.
func StartPostgres(f *framework.Fixture, name, bin string) *v1.Pod {
	f.Helper()
	db := f.CreatePod(f.NewPod(name, bin+`/initdb --no-sync -U postgres -A trust /tmp/db && echo "host all all all trust" >>/tmp/db/pg_hba.conf &&
		exec `+bin+`/postgres -D /tmp/db -h '*' -k /tmp`, framework.TolerateAllTaints, InGroups(name), WithMachineBinaries, func(p *v1.Pod) {
		p.Spec.SecurityContext = &v1.PodSecurityContext{RunAsUser: new(int64(65534))}
	}))
	CreateService(f, name, name, func(s *v1.ServiceSpec) { s.Ports = []v1.ServicePort{{Port: 5432, TargetPort: intstr.FromInt32(5432)}} })
	return db
}
