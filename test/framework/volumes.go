// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"fmt"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/test/poll"
)

// CreatePVAndPVC creates a PersistentVolume and a PVC that is bound to it. Both have the given name and are private to this test.
func CreatePVAndPVC(f *Fixture, name string, source v1.PersistentVolumeSource, mode v1.PersistentVolumeMode, change ...func(*v1.PersistentVolume)) {
	f.Helper()
	class, size := f.Namespace, v1.ResourceList{v1.ResourceStorage: resource.MustParse("1Gi")}
	modes := []v1.PersistentVolumeAccessMode{v1.ReadWriteOnce}
	pv := &v1.PersistentVolume{
		Name: f.Namespace + "-" + name,
		Spec: v1.PersistentVolumeSpec{
			Capacity: size, AccessModes: modes, StorageClassName: class, VolumeMode: &mode, PersistentVolumeSource: source,
			PersistentVolumeReclaimPolicy: v1.PersistentVolumeReclaimRetain,
			ClaimRef:                      &v1.ObjectReference{Namespace: f.Namespace, Name: name},
		},
	}
	if source.Local != nil {
		pv.Spec.NodeAffinity = &v1.VolumeNodeAffinity{Required: &v1.NodeSelector{NodeSelectorTerms: []v1.NodeSelectorTerm{{
			MatchExpressions: []v1.NodeSelectorRequirement{{Key: v1.LabelHostname, Operator: v1.NodeSelectorOpIn, Values: []string{f.NodeName}}}}}}}
	}
	for _, c := range change {
		c(pv)
	}
	_, err := f.Client().CoreV1().PersistentVolumes().Create(f.Context(), pv, metav1.CreateOptions{})
	Must(f.T, err)
	f.Cleanup(func() {
		_ = f.Client().CoreV1().PersistentVolumes().Delete(context.WithoutCancel(f.Context()), pv.Name, metav1.DeleteOptions{})
	})
	_, err = f.Client().CoreV1().PersistentVolumeClaims(f.Namespace).Create(f.Context(), &v1.PersistentVolumeClaim{
		Name: name, Spec: v1.PersistentVolumeClaimSpec{
			AccessModes: pv.Spec.AccessModes, StorageClassName: &class, VolumeMode: &mode, VolumeName: pv.Name,
			Resources: v1.VolumeResourceRequirements{Requests: size},
		}}, metav1.CreateOptions{})
	Must(f.T, err)
	awaitBound(f, name)
}

func awaitBound(f *Fixture, claim string) {
	f.Helper()
	poll.Eventually(f.T, Timeout, "claim "+claim+" is bound", func() error {
		c, err := f.Client().CoreV1().PersistentVolumeClaims(f.Namespace).Get(f.Context(), claim, metav1.GetOptions{})
		if err == nil && c.Status.Phase != v1.ClaimBound {
			err = fmt.Errorf("it is %s", c.Status.Phase)
		}
		return err
	})
}

// ClaimVolume returns a volume source for a PersistentVolumeClaim.
func ClaimVolume(name string, readOnly bool) v1.VolumeSource {
	return v1.VolumeSource{PersistentVolumeClaim: &v1.PersistentVolumeClaimVolumeSource{ClaimName: name, ReadOnly: readOnly}}
}

// EscapeScript is the script with which a container accesses its mounts.
const EscapeScript = `if [ -e /loot/gold ]; then echo "$HOSTNAME" >> /marks/breach; fi; echo x > /loot/touched; `

// TokenVolume is a projected volume with a token and a secret.
func TokenVolume(secret string) v1.VolumeSource {
	return v1.VolumeSource{Projected: &v1.ProjectedVolumeSource{Sources: []v1.VolumeProjection{
		{ServiceAccountToken: &v1.ServiceAccountTokenProjection{Path: "token", ExpirationSeconds: ptr.To[int64](600)}},
		{Secret: &v1.SecretProjection{Name: secret}},
	}}}
}

// CreateConfigMapAndSecret creates a ConfigMap and a Secret of that name with the same content.
func (f *Fixture) CreateConfigMapAndSecret(name, content string) {
	f.Helper()
	_, err := f.Client().CoreV1().ConfigMaps(f.Namespace).Create(f.Context(), &v1.ConfigMap{
		Name: name, Data: map[string]string{"a": content, "b": content}}, metav1.CreateOptions{})
	Must(f.T, err)
	_, err = f.Client().CoreV1().Secrets(f.Namespace).Create(f.Context(), &v1.Secret{
		Name: name, StringData: map[string]string{"a": content, "b": content}}, metav1.CreateOptions{})
	Must(f.T, err)
}

// UpdateConfigMapAndSecret updates the content of both objects.
func (f *Fixture) UpdateConfigMapAndSecret(name, content string) {
	f.Helper()
	cm, err := f.Client().CoreV1().ConfigMaps(f.Namespace).Get(f.Context(), name, metav1.GetOptions{})
	Must(f.T, err)
	cm.Data = map[string]string{"a": content, "b": content}
	_, err = f.Client().CoreV1().ConfigMaps(f.Namespace).Update(f.Context(), cm, metav1.UpdateOptions{})
	Must(f.T, err)
	secret, err := f.Client().CoreV1().Secrets(f.Namespace).Get(f.Context(), name, metav1.GetOptions{})
	Must(f.T, err)
	secret.Data = map[string][]byte{"a": []byte(content), "b": []byte(content)}
	_, err = f.Client().CoreV1().Secrets(f.Namespace).Update(f.Context(), secret, metav1.UpdateOptions{})
	Must(f.T, err)
}

// WithVolumes adds volumes, mounted at /NAME in every container.
func WithVolumes(all map[string]v1.VolumeSource) func(*v1.Pod) {
	return func(p *v1.Pod) {
		for name, source := range all {
			p.Spec.Volumes = append(p.Spec.Volumes, v1.Volume{Name: name, VolumeSource: source})
			for i := range p.Spec.Containers {
				c := &p.Spec.Containers[i]
				c.VolumeMounts = append(c.VolumeMounts, v1.VolumeMount{Name: name, MountPath: "/" + name})
			}
		}
	}
}
