// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package timing

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// refreshed is how soon a pod must see a change to the sources of its volumes.
const refreshed = 10 * time.Second

// TestVolumeSourcesAreRefreshedInTime changes each kind of source under a pod that copies its files to marks.
func TestVolumeSourcesAreRefreshedInTime(t *testing.T) {
	f := framework.OnSharedNode(t)
	f.CreateConfigMapAndSecret("settings", "first")

	const script = `while :; do
		cat /config/a /config/b /secret/a /secret/b > /marks/objects
		cat /labels/labels > /marks/labels
		sleep 0.2
	done`
	labels := v1.DownwardAPIVolumeFile{Path: "labels", FieldRef: &v1.ObjectFieldSelector{FieldPath: "metadata.labels"}}
	pod := f.AwaitPodReady(f.CreatePod(f.NewPod("reader", script, framework.WithVolumes(map[string]v1.VolumeSource{
		"config": {ConfigMap: &v1.ConfigMapVolumeSource{Name: "settings"}},
		"secret": {Secret: &v1.SecretVolumeSource{SecretName: "settings"}},
		"labels": {DownwardAPI: &v1.DownwardAPIVolumeSource{Items: []v1.DownwardAPIVolumeFile{labels}}},
	}))))
	f.AwaitMarkText("objects", strings.Repeat("first", 4), framework.Timeout)

	f.UpdateConfigMapAndSecret("settings", "second")
	f.AwaitMarkText("objects", strings.Repeat("second", 4), refreshed)

	f.Kubectl("label", "pod", pod.Name, "changed=true")
	f.AwaitMarkText("labels", `changed="true"`, refreshed)
}

func TestClusterTrustBundleIsRefreshedInTime(t *testing.T) {
	f := framework.OnSharedNode(t)
	f.RequireKubernetes("1.37", "ClusterTrustBundle")
	clusterCA, err := os.ReadFile(f.Env.Cluster.CAFile())
	framework.Must(t, err)
	linkCA, err := os.ReadFile(f.LinkFile("ca.crt"))
	framework.Must(t, err)
	bundles := f.Client().CertificatesV1().ClusterTrustBundles()
	bundle, err := bundles.Create(t.Context(), &certificatesv1.ClusterTrustBundle{
		Name: f.Namespace,
		Spec: certificatesv1.ClusterTrustBundleSpec{TrustBundle: string(clusterCA)},
	}, metav1.CreateOptions{})
	framework.Must(t, err)
	t.Cleanup(func() { _ = bundles.Delete(context.WithoutCancel(t.Context()), bundle.Name, metav1.DeleteOptions{}) })

	const script = `while :; do
		grep -c BEGIN /trust/bundle > /marks/certificates
		sleep 0.2
	done`
	trust := v1.VolumeProjection{ClusterTrustBundle: &v1.ClusterTrustBundleProjection{Name: &bundle.Name, Path: "bundle"}}
	f.AwaitPodReady(f.CreatePod(f.NewPod("reader", script, framework.WithVolumes(map[string]v1.VolumeSource{
		"trust": {Projected: &v1.ProjectedVolumeSource{Sources: []v1.VolumeProjection{trust}}},
	}))))
	f.AwaitMarkText("certificates", "1", framework.Timeout)

	bundle.Spec.TrustBundle += string(linkCA)
	_, err = bundles.Update(t.Context(), bundle, metav1.UpdateOptions{})
	framework.Must(t, err)
	f.AwaitMarkText("certificates", "2", refreshed)
}
