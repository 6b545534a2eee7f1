// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
)

const bundleMode = 0o600

// bundle has one file per field.
type bundle struct {
	Status statusDetails `json:"status"`
	Node   *v1.Node      `json:"node"`
	Pods   []v1.Pod      `json:"pods"`
	Events []v1.Event    `json:"events"`
	// Errors explain what is missing.
	Errors []string `json:"errors,omitempty"`
}

// saveBundle also saves an incomplete bundle. It never replaces a file, whose mode could be wider.
func (p *process) saveBundle(ctx context.Context, client kubernetes.Interface, path string, node *v1.Node, details statusDetails) error {
	b := &bundle{Status: details, Node: node}
	if b.collect(ctx, client); ctx.Err() != nil {
		return ctx.Err()
	}
	for _, problem := range b.Errors {
		fmt.Fprintln(p.stderr, "Warning: the bundle is incomplete:", printable(problem))
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, bundleMode)
	if err != nil {
		return fmt.Errorf("--bundle: %w: name a new file in a writable directory", err)
	}
	if err := errors.Join(b.write(file, p.clock.Now()), file.Close()); err != nil {
		return errors.Join(fmt.Errorf("--bundle: %w", err), os.Remove(path))
	}
	fmt.Fprintf(p.stderr, "Saved %s; review it before you share it\n", path)
	return nil
}

// collect reads the node's pods, and the events of the Node and of those pods.
func (b *bundle) collect(ctx context.Context, client kubernetes.Interface) {
	pods, err := client.CoreV1().Pods("").List(ctx, withField("spec.nodeName", b.Node.Name))
	if err != nil {
		b.Errors = append(b.Errors, fmt.Sprintf("listing pods: %v", err))
	} else {
		b.Pods = pods.Items
	}
	namespaces, uids := map[string]bool{metav1.NamespaceDefault: true}, map[types.UID]bool{} // a Node's events are in the default namespace
	for _, pod := range b.Pods {
		namespaces[pod.Namespace], uids[pod.UID] = true, true
	}
	for _, namespace := range slices.Sorted(maps.Keys(namespaces)) {
		events, err := client.CoreV1().Events(namespace).List(ctx, metav1.ListOptions{})
		if err != nil {
			b.Errors = append(b.Errors, fmt.Sprintf("listing events: %v", err))
			continue
		}
		for _, event := range events.Items {
			if object := event.InvolvedObject; uids[object.UID] || object.Kind == "Node" && object.Name == b.Node.Name {
				b.Events = append(b.Events, event)
			}
		}
	}
}

// write redacts the bundle as a whole, so that a value of one file is also removed from the others.
func (b *bundle) write(w io.Writer, now time.Time) error {
	tree, err := toTree(b)
	if err != nil {
		return err
	}
	redact(tree)
	files, _ := tree.(map[string]any) // a struct is a JSON object
	compressed := gzip.NewWriter(w)
	archive := tar.NewWriter(compressed)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		var content bytes.Buffer
		if err := writeJSON(&content, files[name]); err != nil {
			return err
		}
		header := &tar.Header{Name: b.Node.Name + "/" + name + ".json", Mode: bundleMode, Size: int64(content.Len()), ModTime: now}
		if err := archive.WriteHeader(header); err != nil {
			return err
		}
		if _, err := content.WriteTo(archive); err != nil {
			return err
		}
	}
	return errors.Join(archive.Close(), compressed.Close())
}
