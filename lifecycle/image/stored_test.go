// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"encoding/json"
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/image/keyring"
	"github.com/tombolo-dev/tombolo/test/stored"
)

func TestStoredRecordNamesThePullSecret(t *testing.T) {
	stored.Each(t, "pods", "0.1", func(f *stored.Fixture) {
		var file host.ImageRecord
		f.Must(json.Unmarshal(f.Read("root/images/*"), &file))
		pod := stored.Object[v1.Pod](f, "app")
		var imageRef string
		for _, c := range f.Containers {
			if "containerd://"+c.GetId() == pod.Status.ContainerStatuses[0].ContainerID {
				imageRef = c.GetImage().GetImage()
			}
		}
		record := recordOf([]host.ImageRecord{file}, imageRef)
		f.Whole(file.Content, record)
		known, _ := record.of(repositoryOf(pod.Spec.Containers[0].Image))
		secret := stored.Object[v1.Secret](f, "pull")
		f.Equal("the access", known, access{Secrets: []keyring.Source{{UID: secret.UID, Namespace: secret.Namespace, Name: secret.Name}}})
	})
}
