// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	draTestPrefix = "[sig-node] [DRA] "
	csiTestPrefix = "[sig-storage] CSI "
	// metadataTestPrefix starts the names of the tests whose driver writes host paths into CDI specs, where Tombolo cannot map them.
	metadataTestPrefix = draTestPrefix + "metadata "
	draBetaAPIs        = "--runtime-config=resource.k8s.io/v1beta1=true,resource.k8s.io/v1beta2=true"
	hostPathTests      = `\[Driver: csi-hostpath\] \[Testpattern: `
)

// pluginGroups are the groups whose tests deploy plugins, by their names in -group. They include Slow and Serial tests.
var pluginGroups = map[string]selection{
	"dra": {
		labels:  "DRA && Feature:DynamicResourceAllocation && !Feature:OffByDefault",
		plugins: []string{images.HostPathPlugin, images.SampleDevicePlugin},
		dra:     true,
	},
	"csi": {
		labels: "!Disruptive",
		focus: []string{
			`CSI Mock (volume (attach|node stage|fsgroup policies|service account token|expansion|limit CSI)|workload info|fsgroup as mount option) `,
			`MutableCSINodeAllocatableCount.* (Dynamic Allocatable Count|Attach Limit Exceeded) `,
			hostPathTests + `CSI Ephemeral-volume `,
			hostPathTests + `Dynamic PV \((default fs|block volmode|filesystem volmode)\)(\(allowExpansion\))?\] ` +
				// The other volumeMode tests enter the mount namespace of PID 1, which is this machine's and not the host's.
				`(volumes|subPath|volumeMode should fail|volume-expand|read-write-once-pod) `,
		},
		plugins: []string{
			images.HostPathPlugin, images.CSIRegistrar, images.CSIProvisioner, images.CSIAttacher, images.CSIResizer, images.CSILivenessProbe,
			images.CSISnapshotter, images.OldBusybox,
		},
	},
}

// quickPlugins are the images that the plugin tests of quick.txt may use.
var quickPlugins = []string{images.HostPathPlugin, images.CSIRegistrar, images.CSIProvisioner, images.CSIAttacher, images.OldBusybox}

// only returns the tests with these full names, on the cluster that s needs.
func (s selection) only(names []string) selection {
	only := quickSelection(strings.Join(names, "\n"))
	only.pair, only.plugins, only.dra = s.pair, s.plugins, s.dra
	return only
}

// runPlugins compares Tombolo with the kubelet on the tests of a plugin group that match focus and do not match skip.
func (r *runner) runPlugins(ctx context.Context, kind nodes.Kind, group selection, focus, skip string) error {
	// Ginkgo joins focus expressions with "or", so it cannot narrow a group that has some.
	all, err := r.list(ctx, group)
	if err != nil {
		return err
	}
	list, err := filterList(strings.Join(all, "\n"), focus, skip)
	if err != nil {
		return err
	}
	if list == "" {
		return fmt.Errorf("-focus and -skip leave none of the group's %d tests", len(all))
	}
	names := strings.Split(list, "\n")
	kubelet, err := r.kubeletResultsByTest(ctx, group, names)
	if err != nil {
		return err
	}
	if r.baseline {
		section(r.out, "Fail with the kubelet", kubelet.failures(), func(name string) string { return kubelet[name].Why })
		return nil
	}
	return r.compareWith(ctx, kubelet, kind, group.only(names))
}

// list returns the sorted full names of a selection's tests, from a dry run.
func (r *runner) list(ctx context.Context, s selection) ([]string, error) {
	dir, err := os.MkdirTemp("", "tombolo-conformance-list")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	report := filepath.Join(dir, "report.json")
	args := []string{"--ginkgo.dry-run", "--ginkgo.json-report=" + report}
	for _, arg := range s.arguments() {
		args = append(args, "--ginkgo."+strings.TrimPrefix(arg, "--"))
	}
	if out, err := exec.CommandContext(ctx, filepath.Join(r.bin, "e2e.test"), args...).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("listing the tests: %w\n%s", err, out)
	}
	data, err := os.ReadFile(report)
	if err != nil {
		return nil, err
	}
	results, err := parseReport(data, nil)
	return slices.Sorted(maps.Keys(results)), err
}

// kubeletResultsByTest returns the kubelet's results for some tests of a group. It runs only those that the group's cache lacks.
func (r *runner) kubeletResultsByTest(ctx context.Context, group selection, names []string) (Results, error) {
	file, err := r.cacheFile(group)
	if err != nil {
		return nil, err
	}
	cached, err := readResults(file)
	if errors.Is(err, fs.ErrNotExist) {
		cached = Results{}
	} else if err != nil {
		return nil, err
	}
	missing := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !r.refresh && cached[name].Outcome != "" })
	if len(missing) > 0 {
		fresh, err := r.run(ctx, nodes.Kubelet, group.only(missing))
		if err != nil {
			return nil, err
		}
		cached.record(missing, fresh)
		if err := writeResults(file, cached); err != nil {
			return nil, err
		}
	}
	results := cached.ran(names)
	fmt.Fprintf(r.out, "kubelet: %s; %d skipped themselves; %d are from the cache, -refresh runs them again\n",
		results.summary(), len(names)-len(results), len(names)-len(missing))
	return results, nil
}

// record stores the results of a run of the named tests.
func (r Results) record(names []string, results Results) {
	for _, name := range names {
		r[name] = Result{Outcome: Skipped}
	}
	maps.Copy(r, results)
}

// ran returns the results of those named tests that did not skip themselves.
func (r Results) ran(names []string) Results {
	results := maps.Clone(r)
	maps.DeleteFunc(results, func(name string, result Result) bool {
		return result.Outcome == Skipped || !slices.Contains(names, name)
	})
	return results
}

// runDRA runs the metadata tests on the first node, and passes them its root directory. The other tests assume /var/lib/kubelet, so they
// test Tombolo's path mapping. They get a second node.
func (r *runner) runDRA(ctx context.Context, cluster *testbed.Cluster, node *nodes.Node, registry string, s selection, dir string) (Results, error) {
	var metadata, others []string
	for _, name := range s.must {
		if strings.HasPrefix(name, metadataTestPrefix) {
			metadata = append(metadata, name)
		} else {
			others = append(others, name)
		}
	}
	all := Results{}
	if len(metadata) > 0 {
		results, err := runSuite(ctx, cluster, s.only(metadata), r.processes, filepath.Join(dir, "metadata"), r.out, "--kubelet-root-dir="+node.RootDir())
		if err != nil {
			return nil, err
		}
		maps.Copy(all, results)
	}
	if len(others) == 0 {
		return all, nil
	}
	if _, err := r.startNode(ctx, cluster, secondHostName, node.Kind, registry, s.plugins); err != nil {
		return nil, err
	}
	results, err := runSuite(ctx, cluster, s.only(others), r.processes, dir, r.out)
	maps.Copy(all, results)
	return all, err
}
