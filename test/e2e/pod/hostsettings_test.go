// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pod

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
)

func TestVolumeGIDAnnotationGrantsAccess(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	dir := filepath.Join(f.MarkDir, "shared")
	framework.Must(t, os.Mkdir(dir, 0o770))
	framework.Must(t, os.Chown(dir, 0, 777))
	framework.CreatePVAndPVC(f, "shared", v1.PersistentVolumeSource{HostPath: &v1.HostPathVolumeSource{Path: dir}}, v1.PersistentVolumeFilesystem, func(pv *v1.PersistentVolume) {
		pv.Annotations = map[string]string{"pv.beta.kubernetes.io/gid": "777"}
	})
	f.AwaitPhase(f.CreatePod(f.NewPod("member", "ls /shared && id -G > /marks/groups", framework.WithRestartPolicy(v1.RestartPolicyNever),
		framework.WithVolumes(map[string]v1.VolumeSource{"shared": framework.ClaimVolume("shared", false)}), func(p *v1.Pod) {
			p.Spec.SecurityContext = &v1.PodSecurityContext{RunAsUser: new(int64(1234)), RunAsGroup: new(int64(1234))}
		})), v1.PodSucceeded)
	if got := strings.TrimSpace(f.ReadMark("groups")); got != "1234 777" {
		t.Errorf("the container has the groups %q, want 1234 and 777", got)
	}
}
