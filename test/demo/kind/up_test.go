// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const (
	// fakeGo writes an empty file for each binary.
	fakeGo = `while [ "$1" != -o ]; do shift; done; mkdir -p "$2"; : >"$2/${3##*/}"`
	// fakeEngine boots every container at once. It is rootless, or its kernel lacks a module, if a variable is set.
	fakeEngine = `case $* in
version*|*Arch*) echo amd64;;
*SecurityOptions*) echo "[name=seccomp,profile=builtin ${ROOTLESS:+name=rootless} name=cgroupns]";;
*Rootless*) echo "${ROOTLESS:-false}";;
"container inspect"*) echo '[{"Image": "node"}]';;
logs*) echo Reached target Multi-User System;;
run*kernelcheck) [ -z "$MISSING_MODULE" ];;
esac`
	fakeKubectl = `case $* in
logs*node-0*) echo "the last line of $*";;
logs*) echo the host is unreachable >&2; exit 1;;
*) echo '{"items": [
	{"metadata": {"name": "healthy"}, "status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}},
	{"metadata": {"name": "completed"}, "status": {"phase": "Succeeded"}},
	{"metadata": {"namespace": "default", "name": "web"}, "status": {"phase": "Running",
		"containerStatuses": [{"name": "web", "containerID": "1"}]}},
	{"metadata": {"namespace": "default", "name": "large"}, "status": {"phase": "Pending",
		"conditions": [{"type": "PodScheduled", "status": "False", "message": "1 Insufficient cpu"}]}},
	{"metadata": {"namespace": "tombolo", "name": "node-0"}, "status": {"phase": "Pending",
		"conditions": [{"type": "Ready", "status": "False"}],
		"initContainerStatuses": [{"name": "setup", "containerID": "2", "state": {"waiting": {"reason": "CrashLoopBackOff"}}}],
		"containerStatuses": [{"name": "main", "state": {"waiting": {"reason": "PodInitializing"}}}]}}]}';;
esac`
)

// A failedDemo is a run with fake tools, whose Helm fails.
type failedDemo struct {
	// calls has one line for each call of a tool.
	calls, output, err string
}

func runFailingDemo(t *testing.T, engine, kindVersion string) failedDemo {
	t.Helper()
	t.Chdir(t.TempDir())
	all := tools{"go": fakeGo, engine: fakeEngine, "kind": "echo kind " + kindVersion, "kubectl": fakeKubectl, "helm": "exit 1"}
	for name, script := range all {
		all[name] = `echo "` + name + ` $*" >>calls` + "\n" + script
	}
	path := os.Getenv("PATH")
	all.install(t)
	t.Setenv("PATH", os.Getenv("PATH")+string(filepath.ListSeparator)+path) // the demo and the scripts need sh and mkdir
	t.Setenv(providerVariable, engine)
	var output strings.Builder
	runErr := run(t.Context(), []string{"up"}, &output)
	if runErr == nil {
		t.Fatal("the demo succeeded although Helm failed")
	}
	calls, err := os.ReadFile("calls")
	if err != nil {
		t.Fatal(err)
	}
	return failedDemo{calls: string(calls), output: output.String(), err: runErr.Error()}
}

func wantText(t *testing.T, text, part string, want bool) {
	t.Helper()
	if strings.Contains(text, part) != want {
		t.Errorf("the presence of %q must be %t in:\n%s", part, want, text)
	}
}

func TestDemoRejectsAnOldKindBeforeItBuilds(t *testing.T) {
	for version, old := range map[string]bool{
		"v0.9.0 go1.15.2 linux/amd64":                        true,
		"v0.27.0 go1.24.4 linux/amd64":                       true,
		"v0.28.0 go1.24.2 darwin/arm64":                      false,
		"v0.34.0-alpha.7+0123456789abcd go1.26 darwin/arm64": false,
		"v1.0.0 go1.26.8 linux/amd64":                        false,
		"(devel) go1.26.8 linux/amd64":                       false,
	} {
		t.Run(version, func(t *testing.T) {
			d := runFailingDemo(t, docker, "'"+version+"'")
			wantText(t, d.err, "needs 0.28 or later", old)
			wantText(t, d.calls, "go build", !old)
		})
	}
}

func TestDemoChecksTheEnginesKernelBeforeItBuilds(t *testing.T) {
	t.Setenv("MISSING_MODULE", "nft_tproxy")
	d := runFailingDemo(t, docker, "v0.33.0")
	wantText(t, d.err, "checking the kernel of docker", true)
	wantText(t, d.calls, "docker image rm "+kernelCheckImage, true)
	wantText(t, d.calls, "./cmd/tombolo", false)
	wantText(t, d.calls, "kind create", false)
}

func TestFailedStepPrintsTheUnreadyPods(t *testing.T) {
	d := runFailingDemo(t, docker, "v0.33.0")
	wantText(t, d.err, "running helm install", true)
	for _, part := range []string{
		"default/web is Running", "the host is unreachable", "1 Insufficient cpu", "tombolo/node-0 is Pending", "CrashLoopBackOff",
		"the last line of logs --request-timeout 5s --tail 20 -n tombolo node-0 -c setup",
	} {
		wantText(t, d.output, part, true)
	}
	for _, part := range []string{"healthy", "completed", "-c main"} {
		wantText(t, d.output, part, false)
	}
}

func TestMachineHasTheFlagsOfKindsNodes(t *testing.T) {
	for _, engine := range []string{docker, podman} {
		for _, rootless := range []string{"", "true"} {
			t.Run(engine+" rootless="+rootless, func(t *testing.T) {
				t.Setenv("ROOTLESS", rootless)
				d := runFailingDemo(t, engine, "v0.33.0")
				wantText(t, d.calls, "--restart=on-failure:1", engine == docker)
				wantText(t, d.calls, "--device /dev/fuse", rootless != "")
			})
		}
	}
}

func TestDemoDisablesTheDiskThresholds(t *testing.T) {
	d := runFailingDemo(t, docker, "v0.33.0")
	wantText(t, d.calls, "TOMBOLO_IMAGE_GC_HIGH_THRESHOLD=100 >/etc/tombolo/environment", true)
	wantText(t, d.calls, "{--eviction-hard=memory.available<100Mi}", true)
}
