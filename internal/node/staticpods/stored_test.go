// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package staticpods

import (
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/stored"
)

// TestStoredStaticPodKeepsItsUID fails if an upgrade would restart the pod.
func TestStoredStaticPodKeepsItsUID(t *testing.T) {
	stored.Each(t, "pods", "0.1", func(f *stored.Fixture) {
		origin := "/tmp/tombolo-capture-" + f.Version + "/inputs/manifests/static pod.json"
		definitions, _, err := document{kind: "file", origin: origin, data: f.Read("manifests/*")}.decode("edge")
		f.Must(err)
		pod, mirror := definitions[0].pod, stored.Object[v1.Pod](f, "static-edge")
		f.Equal("the UID", pod.UID, staticUID(mirror))
		truncated := invalidManifest{origin: origin, stray: true}
		f.Equal("whether a truncated file may be its manifest", truncated.mayDefine("static", mirror, time.Now()), true)
	})
}
