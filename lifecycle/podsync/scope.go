// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"fmt"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/budget"
	"github.com/tombolo-dev/tombolo/lifecycle/podref"
)

// scope is what the components of one sync share: the options and the current knowledge of the pod.
type scope struct {
	opts    *Options
	configs *budget.Budget
	pod     *v1.Pod
	status  *cri.PodStatus
	actions Actions
	// facts is set before anything starts.
	facts *host.Facts
	// sandboxID and sandbox identify the sandbox to start containers in. ensureSandbox sets them.
	sandboxID string
	sandbox   *runtimeapi.PodSandboxConfig
	// ips are the pod IPs of the current sandbox.
	ips []string
}

func (sc *scope) event(eventType, reason, message string) {
	sc.opts.Recorder.Event(podref.Pod(sc.pod), eventType, reason, message)
}

func (sc *scope) containerEvent(c *v1.Container, eventType, reason, message string) {
	sc.opts.Recorder.Event(podref.Container(sc.pod, c.Name), eventType, reason, message)
}

func (sc *scope) hostPod() host.Pod {
	return host.Pod{UID: sc.pod.UID, Namespace: sc.pod.Namespace, Name: sc.pod.Name}
}

// podIP returns the primary IP of the pod's current sandbox, the default target of httpGet hooks.
func (sc *scope) podIP() string { return sc.opts.Families().PodIP(sc.pod, sc.ips, sc.opts.HostIPs()) }

func (sc *scope) publishedRestarts(c *v1.Container) int32 {
	cached, _ := sc.opts.Status(sc.pod.UID)
	return publishedRestarts(sc.pod, cached, c.Name)
}

func (sc *scope) hostsFile(ips []string) string {
	return cri.HostsFile(cri.HostsInput{Pod: sc.pod, ClusterDomain: sc.opts.Settings.ClusterDomain, IPs: ips, HostFile: sc.facts.Hosts})
}

// runtimeHandler returns the handler of the pod's RuntimeClass, or "" for the runtime's default.
func (sc *scope) runtimeHandler(ctx context.Context) (string, error) {
	class := ptr.Deref(sc.pod.Spec.RuntimeClassName, "")
	switch {
	case class == "":
		return "", nil
	case sc.opts.RuntimeClasses == nil:
		return "", fmt.Errorf("failed to lookup RuntimeClass %s: RuntimeClasses are not available on this node", class)
	}
	timed, cancel := context.WithTimeout(ctx, classTimeout)
	defer cancel()
	return sc.opts.RuntimeClasses.RuntimeHandler(timed, class)
}
