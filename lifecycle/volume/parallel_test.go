// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/containerd/errdefs"
	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/host"
)

// heldDirs blocks each call until the test receives its name.
type heldDirs struct {
	Dirs
	calls  chan string
	podErr error
}

func (h heldDirs) EnsurePod(context.Context, host.Pod, []string) error {
	h.calls <- "pod"
	return h.podErr
}

func (h heldDirs) EnsureVolume(_ context.Context, _ types.UID, v host.Volume) (host.ReadyVolume, error) {
	h.calls <- v.Name
	return host.ReadyVolume{Path: "/" + v.Name}, nil
}

func TestOnlyVolumesOutsidePodDirectoryAreSerialized(t *testing.T) {
	for name, tc := range map[string]struct {
		podErr error
		want   []string
	}{
		"success":         {want: []string{"cache", "pod", "etc", "sock"}},
		"EnsurePod fails": {podErr: errdefs.ErrFailedPrecondition, want: []string{"cache", "pod"}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				dirs := heldDirs{calls: make(chan string), podErr: tc.podErr}
				var preparing sync.WaitGroup
				preparing.Go(func() {
					defer close(dirs.calls)
					if err := New(Options{Dirs: dirs, Parallel: 8}).Prepare(t.Context(), testPod(), true); (err == nil) != (tc.podErr == nil) {
						t.Errorf("Prepare() = %v, want %v", err, tc.podErr)
					}
				})
				synctest.Wait()
				got := slices.Sorted(slices.Values([]string{<-dirs.calls, <-dirs.calls})) // these two were blocked before any other call
				for call := range dirs.calls {
					got = append(got, call)
				}
				preparing.Wait()
				if diff := cmp.Diff(tc.want, got); diff != "" {
					t.Errorf("calls (-want +got):\n%s", diff)
				}
			})
		})
	}
}
