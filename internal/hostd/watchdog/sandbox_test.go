// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package watchdog

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/cri"
	"github.com/tombolo-dev/tombolo/host"
)

// fakeRuntime keeps a sandbox whose CNI has failed both ADD and DEL, as containerd 1.6 and 1.7 do.
type fakeRuntime struct {
	grpc.ClientConnInterface
	rootDir   string
	cniFails  bool
	sandboxes []*runtimeapi.PodSandbox
}

func (f *fakeRuntime) Facts(context.Context) (*host.Facts, error) {
	return &host.Facts{CgroupDriver: "cgroupfs"}, nil
}

func (f *fakeRuntime) Invoke(_ context.Context, _ string, args, reply any, _ ...grpc.CallOption) error {
	switch request := args.(type) {
	case *runtimeapi.RunPodSandboxRequest:
		id := request.GetConfig().GetMetadata().GetUid()
		f.sandboxes = append(f.sandboxes, &runtimeapi.PodSandbox{Id: id, Labels: request.GetConfig().GetLabels()})
		if f.cniFails {
			return errors.New("failed to setup network for sandbox")
		}
		reply.(*runtimeapi.RunPodSandboxResponse).PodSandboxId = id
	case *runtimeapi.StopPodSandboxRequest:
		if f.cniFails {
			return errors.New("failed to destroy network for sandbox")
		}
	case *runtimeapi.RemovePodSandboxRequest:
		f.sandboxes = slices.DeleteFunc(f.sandboxes, func(s *runtimeapi.PodSandbox) bool { return s.GetId() == request.GetPodSandboxId() })
	case *runtimeapi.ListPodSandboxRequest:
		reply.(*runtimeapi.ListPodSandboxResponse).Items = slices.Clone(f.sandboxes)
	}
	return nil
}

func TestCNIThatFailsAddAndDelLeavesOneTestSandbox(t *testing.T) {
	runtime := &fakeRuntime{rootDir: t.TempDir(), cniFails: true}
	for range 2 { // the second process finds the sandbox of the first
		r := newRigOn(t, runtime)
		r.expect(10*time.Minute, "SandboxFailed", 14)
		if len(runtime.sandboxes) != 1 {
			t.Fatalf("the tests have left %d sandboxes, want 1", len(runtime.sandboxes))
		}
		if message := r.fault.Load().message; !strings.Contains(message, "repair the host's CNI") {
			t.Errorf("the message %q lacks the remedy", message)
		}
	}
	r := newRigOn(t, runtime)
	r.expect(time.Minute, "SandboxFailed", 5)
	runtime.cniFails = false
	r.expect(lastRetry, "", 1)
	if len(runtime.sandboxes) > 0 {
		t.Errorf("%d sandboxes are left after the repair", len(runtime.sandboxes))
	}
}

// newRigOn returns a rig that runs its test sandboxes in runtime.
func newRigOn(t *testing.T, runtime *fakeRuntime) *testerRig {
	r := newTesterRig(t)
	r.opts.RootDir = runtime.rootDir
	r.opts.Facts = runtime
	r.runtime = cri.NewClient(runtime, cri.ClientOptions{Clock: r.clock})
	r.trySandbox = func(ctx context.Context) error {
		r.tests++
		return r.runSandbox(ctx)
	}
	return r
}
