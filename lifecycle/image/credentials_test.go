// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"fmt"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/heap"
)

func TestOversizedPullSecretsAreSkipped(t *testing.T) {
	var auths strings.Builder
	for i := range 10_000 {
		fmt.Fprintf(&auths, `"user%d@registry.test":{},`, i)
	}
	data := map[string][]byte{v1.DockerConfigJsonKey: []byte(`{"auths":{` + auths.String() + `"other.test":{}}}`)}
	secrets, pod := fakeSecrets{}, testPod("a", "registry.test/app", v1.PullAlways)
	for i := range 30 {
		secret := &v1.Secret{Type: v1.SecretTypeDockerConfigJson, Data: data}
		secret.Namespace, secret.Name = pod.Namespace, fmt.Sprint("s", i)
		secrets[secret.Name] = secret
		pod.Spec.ImagePullSecrets = append(pod.Spec.ImagePullSecrets, v1.LocalObjectReference{Name: secret.Name})
	}
	b, r := newBench(&fakeImages{}, 1), &request{pod: pod, image: "registry.test/app"}
	b.opts.Secrets = secrets
	var err error
	if used := heap.AllocatedMiB(func() { _, err = b.credentials(t.Context(), r) }); used > 40 || err != nil {
		t.Errorf("allocated %d MiB, and got the error %v", used, err)
	}
	if len(r.credentials) != 100 || len(r.unread) != 29 || !strings.HasPrefix(r.unread[0], "s1: the pod's imagePullSecrets exceed 512 KiB") {
		t.Errorf("got %d credentials, and skipped %q", len(r.credentials), r.unread)
	}
}
