// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package staticpods

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// The kubelet's annotations on static pods and mirror pods.
const (
	AnnotationSeen   = "kubernetes.io/config.seen"
	AnnotationHash   = "kubernetes.io/config.hash"
	AnnotationMirror = v1.MirrorPodAnnotationKey
)

var errEmpty = errors.New("the manifest is empty: it must hold a Pod or PodList")

// decoder is strict, so that a misspelled field is rejected instead of silently ignored.
var decoder = serializer.NewCodecFactory(scheme.Scheme, serializer.EnableStrict).UniversalDeserializer()

// maxContentUIDs is the number of pods in a PodList whose UID hashes the whole list. The others hash its digest, which keeps the
// work linear in the size of the list.
const maxContentUIDs = 256

// document is a manifest as it was read.
type document struct {
	// kind is the value of the config.source annotation: file or http.
	kind string
	// origin is the path or URL. A URL may hold credentials, so messages use displayName.
	origin   string
	data     []byte
	modified time.Time // zero for a URL
}

// content is one YAML document of a manifest.
type content struct {
	node, kind string
	// canonical is the document as JSON, independent of formatting and key order. digest is its hash.
	canonical []byte
	digest    [sha256.Size]byte
}

// definition is a static pod and its place in a YAML document.
type definition struct {
	pod     *v1.Pod
	content *content
	index   int // in a PodList
}

// decode returns the pods of a manifest, whose YAML documents are each a Pod or PodList, and its duplicate keys. If some documents
// are invalid, it returns the pods of the others together with the first error.
func (d document) decode(node string) (definitions []definition, duplicates []string, err error) {
	stream, syntax := readYAML(d.data)
	for i, text := range stream.documents {
		found, problem := d.decodeDocument(node, text)
		if problem != nil && len(stream.documents) > 1 {
			problem = fmt.Errorf("document %d: %w", i+1, problem)
		}
		definitions, err = append(definitions, found...), cmp.Or(err, problem)
	}
	switch {
	case syntax != nil:
		err = errors.Join(err, fmt.Errorf("reading YAML: %w", syntax))
	case len(stream.documents) == 0:
		err = errEmpty
	}
	return definitions, stream.duplicates, err
}

func (d document) decodeDocument(node string, text []byte) ([]definition, error) {
	object, _, err := decoder.Decode(text, nil, nil)
	if runtime.IsMissingKind(err) || runtime.IsMissingVersion(err) { // these errors quote the document, which may hold secrets
		return nil, errors.New("apiVersion and kind: must be v1, and Pod or PodList")
	}
	if err != nil {
		return nil, err
	}
	var pods []*v1.Pod
	switch object := object.(type) {
	case *v1.Pod:
		pods = append(pods, object)
	case *v1.PodList:
		for i := range object.Items {
			pods = append(pods, &object.Items[i])
		}
	default:
		return nil, fmt.Errorf("kind: %s is not supported, want Pod or PodList", object.GetObjectKind().GroupVersionKind().Kind)
	}
	canonical, err := canonicalJSON(text)
	if err != nil {
		return nil, err
	}
	shared := &content{node: node, kind: d.kind, canonical: canonical, digest: sha256.Sum256(canonical)}
	definitions := make([]definition, len(pods))
	for i, pod := range pods {
		if problems := validate(pod); len(problems) > 0 {
			return nil, fmt.Errorf("pod %d %q: %w", i, pod.Name, errors.Join(problems...))
		}
		definitions[i] = definition{pod: pod, content: shared, index: i}
		d.complete(pod, node, definitions[i].uid(d.origin))
	}
	return definitions, nil
}

func canonicalJSON(text []byte) ([]byte, error) {
	var value any
	if err := json.Unmarshal(text, &value); err != nil {
		return nil, err
	}
	return json.Marshal(value)
}

// complete sets the identity, annotations and defaults of a static pod.
func (d document) complete(pod *v1.Pod, node string, uid types.UID) {
	pod.Kind, pod.APIVersion = "", ""
	pod.Name += "-" + strings.ToLower(node)
	setDefault(&pod.Namespace, v1.NamespaceDefault)
	if pod.Annotations == nil {
		pod.Annotations = map[string]string{}
	}
	pod.Annotations[cri.AnnotationSource] = d.kind
	if d.kind == "file" {
		pod.Annotations[annotationFile] = fileAnnotation(d.origin)
	}
	setUID(pod, uid)
	pod.Spec.NodeName = node
	// Static pods tolerate all NoExecute taints, so node problems never evict them.
	pod.Spec.Tolerations = append(pod.Spec.Tolerations, v1.Toleration{Operator: v1.TolerationOpExists, Effect: v1.TaintEffectNoExecute})
	pod.Status = v1.PodStatus{Phase: v1.PodPending}
	setDefaults(&pod.Spec)
	pod.Status.QOSClass = podrules.QOSClass(pod)
}

func setUID(pod *v1.Pod, uid types.UID) { pod.UID, pod.Annotations[AnnotationHash] = uid, string(uid) }

// uid derives the UID that the pod has if it is read from origin. A change of this derivation restarts every static pod.
func (d definition) uid(origin string) types.UID {
	if d.index < maxContentUIDs {
		return d.contentUID(origin)
	}
	return d.hash(origin, d.content.digest[:])
}

// contentUID hashes the whole document. A pod beyond maxContentUIDs keeps this UID if it already has it on the host.
func (d definition) contentUID(origin string) types.UID { return d.hash(origin, d.content.canonical) }

func (d definition) hash(origin string, data []byte) types.UID {
	h := sha256.New()
	fmt.Fprintf(h, "node:%s\n%s:%s\n%d\n", d.content.node, d.content.kind, origin, d.index)
	h.Write(data)
	return types.UID(hex.EncodeToString(h.Sum(nil)[:16]))
}
