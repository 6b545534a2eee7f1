// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"io"
	"net/http"
	"testing"

	v1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/remotecommand"
)

// DialError is in the error of a request for a host that is down. GitLab's runner retries such a request.
const DialError = "error dialing backend"

// StartWithShortLinkTimeout starts a node with a pod that prints a numbered line every 200 ms.
func StartWithShortLinkTimeout(t *testing.T) (*Fixture, *v1.Pod) {
	t.Helper()
	node := SharedEnvironment(t).NewNode(t)
	node.NodeArgs = []string{"--link-timeout=15s"}
	node.Start(t)
	f := NewFixture(t, node)
	const script = `trap "exit 0" TERM; i=1; while :; do echo $i; i=$((i+1)); sleep 0.2; done`
	return f, f.AwaitPodReady(f.CreatePod(f.NewPod("counter", script, TolerateNodeOutages)))
}

// ExecAsRunner runs a command with the client of GitLab's runner.
func ExecAsRunner(f *Fixture, pod *v1.Pod) error {
	request := f.Client().CoreV1().RESTClient().Post().Namespace(pod.Namespace).Resource("pods").Name(pod.Name).SubResource("exec").
		VersionedParams(&v1.PodExecOptions{Stdout: true, Command: []string{"true"}}, scheme.ParameterCodec)
	executor, err := remotecommand.NewSPDYExecutor(f.Env.Cluster.RESTConfig(), http.MethodPost, request.URL())
	if err != nil {
		return err
	}
	return executor.StreamWithContext(f.Context(), remotecommand.StreamOptions{Stdout: io.Discard})
}
