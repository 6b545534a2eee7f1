// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// awaitStaticPodEvent waits for an event of the node with the given reason and text, and returns the messages of all its events.
func awaitStaticPodEvent(k *tester, reason, text string) (messages string) {
	k.Helper()
	eventually(k.T, usual, reason+" event with "+text, func() error {
		events, err := k.client().CoreV1().Events("").List(k.Context(), metav1.ListOptions{FieldSelector: "involvedObject.name=" + k.name})
		if err != nil {
			return err
		}
		messages = fmt.Sprint(events.Items)
		if !slices.ContainsFunc(events.Items, func(e v1.Event) bool { return e.Reason == reason && strings.Contains(e.Message, text) }) {
			return errNotYet
		}
		return nil
	})
	return messages
}

func TestStaticPodManifestsAcrossAnUpgradeAndBackupCopies(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	e := require(t)
	s := e.newSite("manifests")
	s.nodeBinary = requireRelease(t, "0.1")
	s.startFor(t)
	k := on(t, s)
	dir := t.TempDir()
	write := func(file string, parts ...[]byte) {
		must(t, os.WriteFile(filepath.Join(dir, file), slices.Concat(parts...), 0o600))
	}
	restart := func(whileDown func(), flags ...string) {
		k.killNode(t)
		whileDown()
		k.nodeCommand = slices.Concat(k.nodeCommand, flags)
		k.restartNode(t)
	}

	// The release runs the first document of a file, and the first of two files.
	write("web.yaml", staticManifest(k, "web", "one"))
	write("both.yaml", staticManifest(k, "first", "one"), []byte("\n---\n"), staticManifest(k, "second", "one"))
	write("old.bak", staticManifest(k, "old", "one"))
	write("old.yaml", staticManifest(k, "old", "two"))
	restart(func() {}, "--pod-manifest-path", dir)
	web, first, old := awaitMirror(k, "web", ""), awaitMirror(k, "first", ""), awaitMirror(k, "old", "")
	restart(func() { k.nodeBinary = e.binary })
	awaitMirror(k, "second", "")
	awaitStaticPodEvent(k, "InvalidStaticPod", "is already defined in "+filepath.Join(dir, "old.bak"))

	for _, backup := range []string{"web.bak", "web.yaml~", "a.yaml"} {
		write(backup, staticManifest(k, "web", "one"))
	}
	awaitStaticPodEvent(k, "InvalidStaticPod", "a.yaml: metadata.name")
	restart(func() { write("twice.yaml", []byte(`{"kind":"Pod",`), staticManifest(k, "twice", "one")[1:]) })
	awaitMirror(k, "twice", "")
	awaitStaticPodEvent(k, "DuplicateStaticPodKeys", `key "kind" already set`)
	for _, pod := range []staticPod{web, first, old} {
		requireStaticPodUnchanged(k, pod, "one")
	}

	write("web.yaml", staticManifest(k, "web", "two"))
	write("old.yaml", staticManifest(k, "old", "three"))
	k.awaitMark("web-two")
	k.awaitMark("old-three")
	restart(func() { write("web.yaml", staticManifest(k, "web", "three")) })
	k.awaitMark("web-three")
	if starts := k.lines("web-one"); starts != 1 {
		t.Errorf("the version in the backup copies was started %d times", starts)
	}

	restart(func() {}, "--manifest-url=http://user:s3cret@127.0.0.1:1/p?token=s3cret", "--manifest-url-header=X-Key:s3cret", "--v=7")
	if events := awaitStaticPodEvent(k, "InvalidStaticPod", "http://127.0.0.1:1/p: "); strings.Contains(events, "s3cret") {
		t.Errorf("events show the URL's credentials: %s", events)
	}
	data, err := os.ReadFile(k.nodeProc.LogFile())
	must(t, err)
	if !strings.Contains(string(data), "manifest=http://127.0.0.1:1/p ") {
		t.Error("the log does not name the URL")
	}
	for line := range strings.Lines(string(data)) {
		if strings.Contains(line, "s3cret") && !strings.HasPrefix(line, "# ") { // the testbed records each command line
			t.Errorf("the log shows the URL's credentials: %s", line)
		}
	}
}
