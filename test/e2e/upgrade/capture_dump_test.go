// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	imagesapi "github.com/containerd/containerd/api/services/images/v1"
	leasesapi "github.com/containerd/containerd/api/services/leases/v1"
	"google.golang.org/grpc/metadata"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"sigs.k8s.io/yaml"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/stored"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// maxFileSize keeps binaries, and the space that a host reserves on its disk, out of a snapshot.
const maxFileSize = 64 << 10

func (c *capture) save(file string) {
	c.Helper()
	if c.Failed() {
		return
	}
	text, err := yaml.Marshal(c.snapshot)
	c.must(err)
	c.must(os.MkdirAll(filepath.Dir(file), 0o755))
	header := "# Written by TestCapture with release " + c.Version + ". Never edit or regenerate this file.\n"
	c.must(os.WriteFile(file, append([]byte(header), text...), 0o644))
}

func (c *capture) addFile(name string, file stored.File) {
	if c.snapshot.Files == nil {
		c.snapshot.Files = map[string]stored.File{}
	}
	c.snapshot.Files[name] = file
}

// addText adds the output of a command, or an input that the readers need too.
func (c *capture) addText(name, text string) { c.addFile(name, stored.NewFile([]byte(text), 0o600)) }

// addTree adds a directory or a single file under a name.
func (c *capture) addTree(name, top string) {
	c.Helper()
	c.must(filepath.Walk(top, func(file string, info fs.FileInfo, err error) error {
		if err != nil {
			return err
		}
		key := path.Join(name, strings.TrimPrefix(file, top))
		switch {
		case info.IsDir():
			entries, err := os.ReadDir(file)
			c.must(err)
			if len(entries) == 0 {
				c.addFile(key, stored.File{Dir: true, Perm: info.Mode().Perm()})
			}
		case info.Mode()&fs.ModeSymlink != 0:
			target, err := os.Readlink(file)
			c.must(err)
			c.addFile(key, stored.File{Link: target})
		case info.Mode().IsRegular() && info.Size() == 0: // it may be the mount of a namespace, which cannot be read
			c.addFile(key, stored.File{Perm: info.Mode().Perm()})
		case info.Mode().IsRegular() && info.Size() <= maxFileSize:
			content, err := os.ReadFile(file)
			c.must(err)
			c.addFile(key, stored.NewFile(content, info.Mode().Perm()))
		}
		return nil
	}))
}

// hostPath returns the path at which the test sees a file of a host, also one on a tmpfs.
func (c *capture) hostPath(host *testbed.Host, elements ...string) string {
	c.Helper()
	root, err := host.Root()
	c.must(err)
	return root + filepath.Join(elements...)
}

// addHostFiles adds the files of a host that match the patterns, under their own paths.
func (c *capture) addHostFiles(host *testbed.Host, patterns ...string) {
	c.Helper()
	for _, pattern := range patterns {
		files, err := filepath.Glob(c.hostPath(host, pattern))
		c.must(err)
		for _, file := range files {
			c.addTree(strings.TrimPrefix(file, c.hostPath(host, "/")), file)
		}
	}
}

// awaitFile waits until a file of a host matches a pattern.
func (c *capture) awaitFile(host *testbed.Host, pattern ...string) {
	c.Helper()
	poll.Until(c.T, framework.Timeout, "a file "+filepath.Join(pattern...), func() bool {
		files, err := filepath.Glob(c.hostPath(host, pattern...))
		c.must(err)
		return len(files) > 0
	})
}

// awaitObjects waits until the result of kubectl get matches a regular expression.
func (c *capture) awaitObjects(pattern string, args ...string) {
	c.Helper()
	want := regexp.MustCompile(pattern)
	poll.Until(c.T, framework.Timeout, pattern+" in "+strings.Join(args, " "), func() bool {
		return want.MatchString(c.kubectl(append([]string{"get", "--ignore-not-found", "--output=json"}, args...)...))
	})
}

// addObjects adds the result of kubectl get. It omits a Node's status and its copy, which describe the machine that runs the testbed.
func (c *capture) addObjects(args ...string) {
	c.Helper()
	var result unstructured.Unstructured
	c.must(result.UnmarshalJSON([]byte(c.kubectl(append([]string{"get", "--output=json"}, args...)...))))
	objects := []unstructured.Unstructured{result}
	if result.IsList() {
		list, err := result.ToList()
		c.must(err)
		objects = list.Items
	}
	for _, object := range objects {
		if object.GetKind() == "Node" {
			delete(object.Object, "status")
			unstructured.RemoveNestedField(object.Object, "metadata", "annotations", "virtual-kubelet.io/last-applied-node-status")
		}
		c.snapshot.Objects = append(c.snapshot.Objects, &object)
	}
}

// addCRI adds all sandboxes and containers of a host.
func (c *capture) addCRI(node *framework.Node) {
	c.Helper()
	sandboxes, err := node.Runtime.ListPodSandbox(c.Context(), &runtimeapi.ListPodSandboxRequest{})
	c.must(err)
	containers, err := node.Runtime.ListContainers(c.Context(), &runtimeapi.ListContainersRequest{})
	c.must(err)
	c.snapshot.Sandboxes = append(c.snapshot.Sandboxes, sandboxes.GetItems()...)
	c.snapshot.Containers = append(c.snapshot.Containers, containers.GetContainers()...)
}

// leases returns the labels of the containerd leases whose names have a prefix.
func (c *capture) leases(node *framework.Node, prefix string) map[string]map[string]string {
	c.Helper()
	ctx := metadata.AppendToOutgoingContext(c.Context(), "containerd-namespace", "k8s.io")
	list, err := leasesapi.NewLeasesClient(node.CRIConnection).List(ctx, &leasesapi.ListRequest{})
	c.must(err)
	labels := map[string]map[string]string{}
	for _, lease := range list.GetLeases() {
		if strings.HasPrefix(lease.GetID(), prefix) {
			labels[lease.GetID()] = lease.GetLabels()
		}
	}
	return labels
}

// imageLabels returns nil if containerd lacks the image.
func (c *capture) imageLabels(node *framework.Node, name string) map[string]string {
	c.Helper()
	ctx := metadata.AppendToOutgoingContext(c.Context(), "containerd-namespace", "k8s.io")
	list, err := imagesapi.NewImagesClient(node.CRIConnection).List(ctx, &imagesapi.ListImagesRequest{Filters: []string{"name==" + name}})
	c.must(err)
	if len(list.GetImages()) == 0 {
		return nil
	}
	return list.GetImages()[0].GetLabels()
}
