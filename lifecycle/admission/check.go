// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package admission

import (
	"fmt"
	"strings"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/host"
)

// ReasonUnsupported is the rejection reason for pods that set a field this node does not support.
const ReasonUnsupported = "UnsupportedPodSpec"

// maxMessage limits a rejection message, in bytes. It leaves room for "Pod was rejected: " within the 1024-byte limit of events.
const maxMessage = 1000

// Rejection explains why a pod is not admitted. The pod's status gets Reason and the message "Pod was rejected: <Message>", and a
// warning event is recorded.
type Rejection struct {
	// Reason is one of the kubelet's admission reasons, ReasonUnsupported, ReasonTooLarge or ReasonNoRoom.
	Reason string
	// Field is the path of the first offending field, or "" if the rejection is not caused by a field.
	Field string
	// Message lists the offending fields with their remedies, or describes what the node lacks.
	Message string
	// Undecided means that the check lacks a fact. The pod then waits, and is checked again.
	Undecided bool
	// Waits means that the node lacks something that may still come. The pod stays Pending with Reason and Message, and is checked again.
	Waits bool
	// Substituted means that the node does the pod's job in another way. The pod is not started, but is reported as Running and Ready
	// with Reason and Message. The engine repeats the check, and accepts this result only from its option Admit.
	Substituted bool
	// Disruption, if set, is the message of the pod's DisruptionTarget condition. It marks a rejection that the pod did not cause.
	Disruption string
}

// Facts are the node state that admission checks a pod against.
type Facts struct {
	// MaxPods is the maximum number of active pods. Zero means the Node's allocatable pod count, and a negative value none.
	MaxPods int
	// ActivePods are the admitted pods that may have running containers.
	ActivePods []*v1.Pod
	// Node is the Node object. If it is nil, the checks for resources, affinity, taints and node conditions are skipped.
	Node *v1.Node
	// Pressure lists the pressure conditions that are true, which Node may not show yet.
	Pressure []v1.NodeConditionType
	// Host describes the host. If it is nil, a recent kernel with AppArmor is assumed.
	Host *host.Facts
	// UnsafeSysctls lists the sysctls allowed in addition to the safe ones. See ValidateSysctlPattern.
	UnsafeSysctls []string
	// Plugins is set if the host runs CSI drivers, device plugins and DRA drivers.
	Plugins bool
}

// Handler is one admission check, like the kubelet's PodAdmitHandler. It returns nil to admit the pod, and must not block.
type Handler func(pod *v1.Pod, facts Facts) *Rejection

// Handlers is an ordered list of admission checks.
type Handlers []Handler

// DefaultHandlers returns the built-in admission checks. Callers may modify the list.
func DefaultHandlers() Handlers {
	return Handlers{checkSize, checkOS, checkPressure, checkFields, checkSysctls, checkNode, checkAppArmor}
}

// Admit runs the handlers in order and returns the first rejection, or nil if all of them admit the pod.
func (h Handlers) Admit(pod *v1.Pod, facts Facts) *Rejection {
	for _, handler := range h {
		if r := handler(pod, facts); r != nil {
			return r
		}
	}
	return nil
}

// checkFields rejects a pod that sets unsupported fields, and lists as many of them as fit in maxMessage.
func checkFields(pod *v1.Pod, facts Facts) *Rejection {
	found := violations(pod, facts.Plugins)
	if len(found) == 0 {
		return nil
	}
	var b strings.Builder
	b.WriteString("the pod uses fields that this node does not support: ")
	for i, v := range found {
		text := v.path + " (" + v.note + ")"
		if i > 0 {
			text = "; " + text
		}
		if b.Len()+len(text) > maxMessage-len("; and 1000 more fields") {
			fmt.Fprintf(&b, "; and %d more fields", len(found)-i)
			break
		}
		b.WriteString(text)
	}
	return &Rejection{Reason: ReasonUnsupported, Field: found[0].path, Message: b.String()}
}
