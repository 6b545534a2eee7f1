// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"net/http"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
)

const ownersMirror = `[host."https://cache.example.com"]`

func (r *rig) setOwnersDefault(text string) {
	must(r.T, os.MkdirAll(filepath.Join(r.dir, "_default"), 0o755))
	must(r.T, os.WriteFile(filepath.Join(r.dir, "_default", "hosts.toml"), []byte(text), 0o600))
}

func TestPullIsDirectIfOwnerReplacesServer(t *testing.T) {
	var requests atomic.Int32
	r := newRig(t, func(http.ResponseWriter, *http.Request) { requests.Add(1) })
	r.setOwnersDefault(`server = "https://cache.example.com"`)
	pull := r.pull(r.registry+"/app", "secret")
	call := pull.next()
	if call.auth.GetPassword() != "secret" || call.mirror != "" || requests.Load() > 0 {
		t.Fatalf("containerd got the user %q and the mirror %q, and the registry %d requests", call.auth.GetUsername(), call.mirror, requests.Load())
	}
	call.result <- errNoRoute
	r.requireError(pull.wait(), "_default/hosts.toml", errNoRoute.Error())
}

func TestOwnersMirrorGetsCredentialsOfDirectPull(t *testing.T) {
	r := newRig(t, echoLogin)
	r.setOwnersDefault(ownersMirror)
	r.setPassword("good-cluster")
	app := r.registry + "/app"
	own := r.pull(app, "good:pod").next()
	if own.auth.GetPassword() != "good:pod" || own.auth.GetServerAddress() != "" {
		t.Fatalf("containerd got the credentials %v, want the pod's", own.auth)
	}
	r.requireEqual("a request without the pod's secret", own.get(app, blob, func(r *http.Request) { r.Header.Del("Authorization") }), "401")
	r.requireEqual("a request with another secret", own.get(app, blob, func(r *http.Request) { r.SetBasicAuth("pod", "other") }), "401")

	plain := r.pull(app, "").next()
	if plain.auth != nil {
		t.Fatalf("containerd got the credentials %v, which hide those in its config", plain.auth)
	}
	r.requireEqual("the login with a pull secret", own.get(app, blob), "good:pod")
	r.requireEqual("the login without one", plain.get(app, blob), "good-cluster")
	r.requireEqual("another repository", plain.get(r.registry+"/private", blob), "401")
}

func TestOwnersMirrorGetsSecretThatRegistryRejects(t *testing.T) {
	r := newRig(t, echoLogin)
	r.setOwnersDefault(ownersMirror)
	r.requireEqual("the password", r.pull(r.registry+"/app", "for-the-cache").next().auth.GetPassword(), "for-the-cache")
}
