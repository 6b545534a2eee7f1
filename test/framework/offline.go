// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/poll"
)

// Messages in the host's log.
const (
	// LogTakeover is in the host's log once the offline engine manages the pods.
	LogTakeover = "took over the pods" // the part that every release logs
	// LogHandBack is in the host's log once the node manages the pods again.
	LogHandBack = "Handed the pods back to the node"
)

// OfflineSecret is the value of the Secrets in the offline tests.
const OfflineSecret = "ebb-5ec2e7-0ff11ne-c0ffee" //nolint:gosec // a marker that tests search for

// ExitsOnRequest returns a script that adds a line to the mark NAME, and exits once for each mark NAME-exit.
func ExitsOnRequest(name string, code int) string {
	return fmt.Sprintf("echo x >> /marks/%[1]s; until [ -e /marks/%[1]s-exit ]; do sleep 0.5; done; rm /marks/%[1]s-exit; exit %[2]d", name, code)
}

// CreateOfflineSecret creates the Secret "credentials" with the key "a".
func CreateOfflineSecret(f *Fixture) {
	f.Helper()
	secret := &v1.Secret{Name: "credentials", StringData: map[string]string{"a": OfflineSecret}}
	_, err := f.Client().CoreV1().Secrets(f.Namespace).Create(f.Context(), secret, metav1.CreateOptions{})
	Must(f.T, err)
}

// CheckpointFile returns the path of a pod's checkpoint entry.
func CheckpointFile(node *Node, pod *v1.Pod) string {
	return filepath.Join(node.RootDir(), "pods", string(pod.UID), "plugins", "checkpoint")
}

// AwaitCheckpoint waits until the pods are Ready and the checkpoint shows them as running.
func AwaitCheckpoint(f *Fixture, pods ...*v1.Pod) {
	f.Helper()
	for _, pod := range pods {
		f.AwaitPodReady(pod)
		poll.Eventually(f.T, Timeout, "pod "+pod.Name+" is in the checkpoint", func() error {
			entry, err := os.ReadFile(CheckpointFile(f.Node, pod))
			if err == nil && !bytes.Contains(entry, []byte(`"phase":"Running"`)) {
				err = fmt.Errorf("its entry is %s", entry)
			}
			return err
		})
	}
}

// AwaitInMemory waits until the checkpoint's tmpfs, which only the host's mount namespace has, contains each text.
func AwaitInMemory(f *Fixture, texts ...string) {
	f.Helper()
	for _, text := range texts {
		poll.Eventually(f.T, Timeout, "the credentials are on the checkpoint's tmpfs", func() error {
			_, err := f.Host.Exec(f.Context(), "grep", "-rqF", "--", text, filepath.Join(f.RootDir(), "offline", "memory"))
			return err
		})
	}
}

// AwaitHandBack waits for the nth hand-back, and then until the node is Ready.
func AwaitHandBack(f *Fixture, n int) {
	f.Helper()
	AwaitLogTimes(f.T, f.HostProcess, LogHandBack, n)
	Must(f.T, f.AwaitNodeReady(f.Context()))
}
