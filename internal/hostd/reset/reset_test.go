// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package reset

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/containerd/errdefs"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"golang.org/x/sys/unix"
	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/local"
	"github.com/tombolo-dev/tombolo/internal/hostd/watchdog"
	"github.com/tombolo-dev/tombolo/test/fakecri"
)

var checksum = strings.Repeat("ab", 32)

// fakeCgroups records removals.
type fakeCgroups struct {
	local.CgroupManager
	pods    []types.UID
	parents bool
}

func (*fakeCgroups) Exists(types.UID) bool { return false }

func (f *fakeCgroups) Remove(uid types.UID) error {
	f.pods = append(f.pods, uid)
	return nil
}

func (f *fakeCgroups) RemoveParents() (bool, error) {
	f.parents = true
	return true, nil
}

// fixture is a host in a temporary directory, with the running pod default/web.
type fixture struct {
	*testing.T
	Options
	dir            string
	runtime        *fakecri.Runtime
	cgroups        *fakeCgroups
	web            fakecri.Seeded
	networkRemoved bool
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	runtime := fakecri.Start(t, fakecri.Options{Tolerate: []fakecri.ViolationKind{fakecri.KilledBySandbox}}) // Force kills without a grace period
	f := &fixture{T: t, dir: t.TempDir(), runtime: runtime, cgroups: &fakeCgroups{}}
	f.Options = Options{
		RootDir: f.path("root"), PodLogsDir: f.path("log/pods"), CacheDirs: []string{f.path("cache")},
		Runtime: f.runtime.Client(), Cgroups: f.cgroups,
		RemoveLeases:  func(context.Context) error { return nil },
		RemoveNetwork: func(context.Context) error { f.networkRemoved = true; return nil },
	}
	f.web = f.runtime.Seed(fakecri.Pod{UID: "web-uid", Name: "web", Containers: []string{"app"}})
	machine := f.open()
	f.must(machine.EnsurePod(t.Context(), host.Pod{UID: "web-uid", Namespace: "default", Name: "web"}, []string{"app"}))
	f.must(machine.PutImageRecord(t.Context(), host.ImageRecord{Key: checksum, Content: []byte("{}")}))
	f.must(machine.Close(t.Context()))
	f.write("root/status.sock", "root/offline/state", "root/offline/entries/node", "root/offline/journal/web-uid", "root/offline/memory/token")
	f.write("root/leader", "root/link/host.pem", "log/pods/default_web_web-uid/app/0.log", "log/containers/other.log", "cache/"+checksum+"/tombolo")
	f.must(os.Symlink(f.path("log/pods/default_web_web-uid/app/0.log"), f.path("log/containers/web.log")))
	return f
}

// afterReset is the content of a fixture's directory after a reset.
var afterReset = []string{"log", "log/containers", "log/containers/other.log", "log/pods"}

func (f *fixture) path(name string) string { return filepath.Join(f.dir, name) }

func (f *fixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

func (f *fixture) open() *local.Host {
	f.Helper()
	machine, err := local.New(local.Options{RootDir: f.RootDir, PodLogsDir: f.PodLogsDir, Runtime: f.Runtime})
	f.must(err)
	return machine
}

func (f *fixture) write(names ...string) {
	f.Helper()
	for _, name := range names {
		f.must(os.MkdirAll(filepath.Dir(f.path(name)), 0o755))
		f.must(os.WriteFile(f.path(name), nil, 0o644))
	}
}

func (f *fixture) files() (names []string) {
	f.Helper()
	f.must(fs.WalkDir(os.DirFS(f.dir), ".", func(name string, _ fs.DirEntry, err error) error {
		names = append(names, name)
		return err
	}))
	return names[1:]
}

func (f *fixture) reset() Report {
	f.Helper()
	report, err := Run(f.Context(), f.Options)
	f.must(err)
	return report
}

func (f *fixture) wantFiles(want ...string) {
	f.Helper()
	if diff := cmp.Diff(slices.Sorted(slices.Values(want)), f.files(), cmpopts.EquateEmpty()); diff != "" {
		f.Errorf("files (-want +got):\n%s", diff)
	}
}

// startPod starts a pod that mounts its hosts file from root.
func (f *fixture) startPod(uid, root string, labels map[string]string) {
	f.Helper()
	labels[cri.LabelPodUID] = uid
	f.write(filepath.Join(root, "pods", uid, "etc-hosts"))
	f.runtime.AddImages("app")
	config := &runtimeapi.PodSandboxConfig{Metadata: &runtimeapi.PodSandboxMetadata{Name: uid, Namespace: "default", Uid: uid}, Labels: labels}
	client := runtimeapi.NewRuntimeServiceClient(f.runtime.Conn())
	sandbox, err := client.RunPodSandbox(f.Context(), &runtimeapi.RunPodSandboxRequest{Config: config})
	f.must(err)
	_, err = client.CreateContainer(f.Context(), &runtimeapi.CreateContainerRequest{
		PodSandboxId: sandbox.GetPodSandboxId(), SandboxConfig: config,
		Config: &runtimeapi.ContainerConfig{
			Metadata: &runtimeapi.ContainerMetadata{Name: "app"}, Image: &runtimeapi.ImageSpec{Image: "app"}, Labels: labels,
			Mounts: []*runtimeapi.Mount{{HostPath: f.path(filepath.Join(root, "pods", uid, "etc-hosts"))}},
		},
	})
	f.must(err)
}

func TestResetRemovesEverythingAndIsIdempotent(t *testing.T) {
	for name, prepare := range map[string]func(*fixture){
		"stopped pod":        func(f *fixture) { f.must(f.Runtime.StopSandbox(f.Context(), f.web.Sandbox)) },
		"forced running pod": func(f *fixture) { f.Force = true },
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			prepare(f)
			for range 2 {
				f.reset()
				f.wantFiles(afterReset...)
			}
			if n := len(f.runtime.Sandboxes("web-uid")) + len(f.runtime.Containers("web-uid")); n > 0 {
				t.Errorf("%d CRI objects remain", n)
			}
			if !f.networkRemoved || !f.cgroups.parents || !slices.Equal(f.cgroups.pods, []types.UID{"web-uid"}) {
				t.Errorf("network removed: %t, cgroups removed: %+v", f.networkRemoved, f.cgroups)
			}
		})
	}
}

func TestRejectedResetChangesNothing(t *testing.T) {
	for name, tc := range map[string]struct {
		prepare func(*fixture)
		want    string
	}{
		"running pod":         {func(*fixture) {}, "default/web\ndrain the node"},
		"unreachable runtime": {func(f *fixture) { f.runtime.Cut() }, "start containerd"},
		"parent of the root":  {func(f *fixture) { f.Force, f.RootDir = true, f.dir }, "not a Tombolo root"},
		"root in use": {func(f *fixture) {
			machine := f.open()
			f.Cleanup(func() { f.must(machine.Close(f.Context())) })
			f.Force = true
		}, "stop it first"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			tc.prepare(f)
			before := f.files()
			if _, err := Run(t.Context(), f.Options); !errdefs.IsFailedPrecondition(err) || !strings.Contains(err.Error(), tc.want) {
				t.Errorf("error = %v, want FailedPrecondition with %q", err, tc.want)
			}
			f.wantFiles(before...)
			if f.networkRemoved || f.cgroups.parents || len(f.runtime.Running("web-uid")) != 1 {
				t.Error("the network, the cgroups or the pod were removed")
			}
		})
	}
}

func TestForcedResetWithoutRuntimeReportsTheCRIObjects(t *testing.T) {
	f := newFixture(t)
	f.Force = true
	f.runtime.Cut()
	if report := f.reset(); len(report.Left) != 1 || !strings.Contains(report.Left[0], "unreachable") {
		t.Errorf("left = %q", report.Left)
	}
	f.wantFiles(afterReset...)
}

func TestPodsOfADeletedRootAreRemoved(t *testing.T) {
	f := newFixture(t)
	f.Force = true
	f.must(os.RemoveAll(f.RootDir))
	f.reset()
	f.wantFiles(afterReset...)
	if left := f.runtime.Sandboxes("web-uid"); len(left) > 0 {
		t.Errorf("sandboxes remain: %v", left)
	}
}

func TestForeignPodsAndOtherRootsStay(t *testing.T) {
	f := newFixture(t)
	f.must(f.Runtime.StopSandbox(t.Context(), f.web.Sandbox))
	f.startPod("foreign", "kubelet", map[string]string{})
	f.startPod("neighbor", "other-root", cri.Identity{Cluster: "c", Node: "other"}.Labels())
	if report := f.reset(); len(report.Left) != 1 || !strings.Contains(report.Left[0], f.path("other-root")) {
		t.Errorf("left = %q, want the other root", report.Left)
	}
	for uid, want := range map[types.UID]int{"web-uid": 0, "foreign": 1, "neighbor": 1} {
		if sandboxes, containers := len(f.runtime.Sandboxes(uid)), len(f.runtime.Containers(uid)); sandboxes != want || containers != want {
			t.Errorf("pod %s has %d sandboxes and %d containers, want %d of each", uid, sandboxes, containers, want)
		}
	}
	if f.cgroups.parents || !exists(f.path("cache")) {
		t.Error("the shared cgroups or the cache were removed")
	}
}

func TestUserFilesAreKept(t *testing.T) {
	f := newFixture(t)
	f.Force = true
	f.write("root/notes", "cache/notes", "log/pods/default_foreign_uid/0.log")
	for range 2 {
		if report := f.reset(); len(report.Left) != 1 || !strings.HasSuffix(report.Left[0], ": notes") {
			t.Errorf("left = %q, want the owner's file", report.Left)
		}
		f.wantFiles(append([]string{
			"cache", "cache/notes", "log/pods/default_foreign_uid", "log/pods/default_foreign_uid/0.log", "root", "root/lock", "root/notes", "root/pods",
		}, afterReset...)...)
	}
}

func TestLogDirectoriesInsideTheRootAreRemoved(t *testing.T) {
	f := newFixture(t)
	f.Force, f.PodLogsDir = true, f.path("root/log/pods")
	f.must(os.RemoveAll(f.path("log/containers")))
	f.must(os.Mkdir(f.path("log/containers"), 0o755))
	f.must(os.Rename(f.path("log"), f.path("root/log")))
	f.reset()
	f.wantFiles()
}

func TestDataBehindABindMountStays(t *testing.T) {
	f := newFixture(t)
	f.Force = true
	f.write("data/file")
	point := f.path("root/pods/web-uid/volume-subpaths/data/app/0")
	f.must(os.MkdirAll(point, 0o755))
	err := unix.Mount(f.path("data"), point, "", unix.MS_BIND, "")
	if errors.Is(err, unix.EPERM) {
		t.Skip("mounting requires root")
	}
	f.must(err)
	t.Cleanup(func() { _ = unix.Unmount(point, unix.MNT_DETACH) })
	f.reset()
	f.wantFiles(append([]string{"data", "data/file"}, afterReset...)...)
}

func TestCacheDirOf(t *testing.T) {
	for path, want := range map[string]string{"/opt/cache/" + checksum + "/tombolo": "/opt/cache", "/usr/local/bin/tombolo": ""} {
		if got := CacheDirOf(path); got != want {
			t.Errorf("CacheDirOf(%q) = %q, want %q", path, got, want)
		}
	}
}

func TestResetRemovesOnlyItsOwnTestSandbox(t *testing.T) {
	f := newFixture(t)
	f.must(f.Runtime.StopSandbox(t.Context(), f.web.Sandbox))
	for uid, root := range map[string]string{"own": f.RootDir, "other": f.path("other-root")} {
		_, err := f.Runtime.RunSandbox(t.Context(), &runtimeapi.PodSandboxConfig{
			Metadata: &runtimeapi.PodSandboxMetadata{Name: uid, Namespace: "tombolo", Uid: uid},
			Labels:   map[string]string{watchdog.LabelTestSandbox: root},
		}, "")
		f.must(err)
	}
	f.reset()
	left, err := f.Runtime.SelectSandboxes(t.Context(), nil)
	f.must(err)
	if len(left) != 1 || left[0].GetMetadata().GetName() != "other" {
		t.Errorf("the sandboxes %v remain", left)
	}
}
