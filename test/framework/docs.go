// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/tombolo-dev/tombolo/test/chart"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/repo"
)

// AwaitSpread waits until the pods of the test's namespace are Ready, so many on each node.
func AwaitSpread(f *Fixture, want map[string]int) {
	f.Helper()
	poll.Eventually(f.T, Timeout, fmt.Sprintf("Ready pods %v", want), func() error {
		pods, err := f.Client().CoreV1().Pods(f.Namespace).List(f.Context(), metav1.ListOptions{})
		if err != nil {
			return err
		}
		got := map[string]int{}
		for _, pod := range pods.Items {
			if PodReady(&pod) == nil {
				got[pod.Spec.NodeName]++
			}
		}
		if fmt.Sprint(got) != fmt.Sprint(want) {
			return fmt.Errorf("there are %v", got)
		}
		return nil
	})
}

// BurstDeployment is the Deployment of the document.
func BurstDeployment(t *testing.T) *appsv1.Deployment {
	t.Helper()
	d := &appsv1.Deployment{}
	_, _, err := scheme.Codecs.UniversalDeserializer().Decode(DocBlock(t, repo.Path("docs/burst.md"), "kind: Deployment"), nil, d)
	Must(t, err)
	if p := d.Spec.Template.Spec; len(p.Containers) != 1 || len(p.Tolerations) != 1 || p.Tolerations[0].Effect != v1.TaintEffectNoSchedule {
		t.Fatalf("the document has the pods %+v", p)
	}
	return d
}

// DocBlock is the code block of a document that has a line.
func DocBlock(t *testing.T, file, line string) []byte {
	t.Helper()
	text, err := os.ReadFile(file)
	Must(t, err)
	for i, part := range bytes.Split(text, []byte("```")) {
		if i%2 == 1 && bytes.Contains(part, []byte("\n"+line)) {
			_, code, _ := bytes.Cut(part, []byte("\n"))
			return code
		}
	}
	t.Fatalf("%s has no code block with %q", file, line)
	return nil
}

// DocumentedHelm returns the arguments of a page's first helm command that has the verb and the text, with the repository's chart.
// The pages run their commands in the repository's root, so it resolves the path after --values from there.
func DocumentedHelm(t *testing.T, env *Environment, page, verb, text string) []string {
	t.Helper()
	content, err := os.ReadFile(repo.Path(page))
	Must(t, err)
	unwrapped := strings.NewReplacer("\\\n", "", "'", "").Replace(string(content))
	command := regexp.MustCompile(`helm ` + verb + ` tombolo \S+ --version \S+(.*` + regexp.QuoteMeta(text) + `.*)`).FindStringSubmatch(unwrapped)
	if command == nil {
		t.Fatalf("%s has no helm %s command with %s", page, verb, text)
	}
	flags := strings.Fields(command[1])
	if i := slices.Index(flags, "--values"); i >= 0 {
		flags[i+1] = repo.Path(flags[i+1])
	}
	return append([]string{verb, "tombolo", ChartPath(), "--kubeconfig", env.Cluster.Kubeconfig(), "--values", chart.ImageValues()}, flags...)
}

// READMEInstall returns the arguments of the README's helm install, with the repository's chart and an imported TomboloImage.
func READMEInstall(t *testing.T, env *Environment) []string {
	t.Helper()
	args := DocumentedHelm(t, env, "README.md", "install", "--values")
	return append(args, "--set", "image.pullPolicy=Never,image.tag="+ImageVersion)
}

// DiagnoseREADMEInstall records the state of the README's release when the test ends, if it has failed.
func DiagnoseREADMEInstall(t *testing.T, env *Environment) {
	t.Cleanup(func() {
		if !t.Failed() {
			return
		}
		for _, args := range []string{"get nodes,pods -A -o wide", "get events -A", "-n tombolo logs --tail=60 tombolo-edge-0"} {
			out, err := env.Cluster.Kubectl(context.Background(), strings.Fields(args)...)
			Diagnosef(t, "$ kubectl %s\n%s%v", args, out, err)
		}
	})
}
