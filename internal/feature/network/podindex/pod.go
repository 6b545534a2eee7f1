// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podindex

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"unique"

	"github.com/google/uuid"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
)

// Pod is the record of a pod at one of its addresses. It must not be modified once it is in an Index.
type Pod struct {
	// Address is invalid in the record of a pod that has none.
	Address netip.Addr

	id      uuid.UUID
	created int64 // Unix time
	node    unique.Handle[string]
	traits  unique.Handle[traits]
}

// traits are the fields that the pods of a workload have in common.
type traits struct {
	namespace string
	// The keys of ports have the form name/protocol.
	labels, ports pairs
	// uid is set only if Pod.id cannot hold it.
	uid types.UID
}

// NewPod returns the record of a pod at an address.
func NewPod(pod *v1.Pod, addr netip.Addr) *Pod {
	var ports []string
	for _, container := range slices.Concat(pod.Spec.Containers, pod.Spec.InitContainers) {
		for _, port := range container.Ports {
			if port.Name != "" {
				ports = append(ports, fmt.Sprintf("%s=%d", portKey(port.Name, port.Protocol), port.ContainerPort))
			}
		}
	}
	id, uid := compactUID(pod.UID)
	return &Pod{
		Address: addr,
		id:      id,
		created: pod.CreationTimestamp.Unix(),
		node:    unique.Make(pod.Spec.NodeName),
		traits: unique.Make(traits{
			namespace: pod.Namespace,
			labels:    pairs(labels.Set(pod.Labels).String()),
			ports:     pairs(strings.Join(ports, ",")),
			uid:       uid,
		}),
	}
}

func portKey(name string, protocol v1.Protocol) string {
	return name + "/" + string(cmp.Or(protocol, v1.ProtocolTCP))
}

// compactUID returns the binary form of a UUID, as the API server assigns them. For any other UID, it returns a hash and that UID.
func compactUID(uid types.UID) (uuid.UUID, types.UID) {
	if id, err := uuid.Parse(string(uid)); err == nil && id.String() == string(uid) {
		return id, ""
	}
	return uuid.NewSHA1(uuid.Nil, []byte(uid)), uid
}

// UID returns the pod's UID.
func (p *Pod) UID() types.UID { return cmp.Or(p.traits.Value().uid, types.UID(p.id.String())) }

// Node returns the name of the pod's Node.
func (p *Pod) Node() string { return p.node.Value() }

// Namespace returns the pod's namespace.
func (p *Pod) Namespace() string { return p.traits.Value().namespace }

// Labels returns the pod's labels.
func (p *Pod) Labels() labels.Labels { return p.traits.Value().labels }

// NamedPorts returns the numbers that the pod's containers give to a port name.
func (p *Pod) NamedPorts(name string, protocol v1.Protocol) (numbers []int32) {
	wanted := portKey(name, protocol)
	for key, value := range p.traits.Value().ports.all {
		if key == wanted {
			number, _ := strconv.ParseInt(value, 10, 32) // NewPod has formatted it
			numbers = append(numbers, int32(number))
		}
	}
	return numbers
}

// pairs has the form key=value,key=value. The API server allows neither separator in a label or a port name.
type pairs string

func (p pairs) all(yield func(key, value string) bool) {
	for pair := range strings.SplitSeq(string(p), ",") {
		if key, value, found := strings.Cut(pair, "="); found && !yield(key, value) {
			return
		}
	}
}

// Lookup implements labels.Labels.
func (p pairs) Lookup(label string) (string, bool) {
	for key, value := range p.all {
		if key == label {
			return value, true
		}
	}
	return "", false
}

// Has implements labels.Labels.
func (p pairs) Has(label string) bool {
	_, found := p.Lookup(label)
	return found
}

// Get implements labels.Labels.
func (p pairs) Get(label string) string {
	value, _ := p.Lookup(label)
	return value
}
