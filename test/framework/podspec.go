// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/test/images"
)

// BindToNode binds a pod to the test's node without the scheduler, which waits for claims to be bound.
func (f *Fixture) BindToNode(p *v1.Pod) { p.Spec.NodeName, p.Spec.NodeSelector = f.NodeName, nil }

// EnvFromField returns a variable that the downward API fills in.
func EnvFromField(name, path string) v1.EnvVar {
	return v1.EnvVar{Name: name, ValueFrom: &v1.EnvVarSource{FieldRef: &v1.ObjectFieldSelector{FieldPath: path}}}
}

// WithSizedEmptyDir adds an emptyDir of at most that size, mounted at /NAME.
func WithSizedEmptyDir(name, size string, medium v1.StorageMedium) func(*v1.Pod) {
	return WithVolumes(map[string]v1.VolumeSource{name: {EmptyDir: &v1.EmptyDirVolumeSource{Medium: medium, SizeLimit: ptr.To(resource.MustParse(size))}}})
}

// TolerateAllTaints lets a pod onto nodes with taints.
func TolerateAllTaints(p *v1.Pod) {
	p.Spec.Tolerations = []v1.Toleration{{Operator: v1.TolerationOpExists}}
}

// NewPod is a pod for the test's node with one container "main" that runs the shell script. /marks is the test's directory.
func (f *Fixture) NewPod(name, script string, edit ...func(*v1.Pod)) *v1.Pod {
	no, grace := false, int64(1)
	pod := &v1.Pod{
		Namespace: f.Namespace, Name: name,
		Spec: v1.PodSpec{
			NodeSelector:                  map[string]string{v1.LabelHostname: f.NodeName},
			AutomountServiceAccountToken:  &no,
			TerminationGracePeriodSeconds: &grace,
			Containers:                    []v1.Container{ShellContainer("main", script)},
			Volumes: []v1.Volume{{Name: "marks",
				HostPath: &v1.HostPathVolumeSource{Path: f.MarkDir}}},
		},
	}
	for _, e := range edit {
		e(pod)
	}
	return pod
}

// ShellContainer is a container that runs a script.
func ShellContainer(name, script string) v1.Container {
	return v1.Container{
		Name: name, Image: images.Busybox, ImagePullPolicy: v1.PullIfNotPresent,
		Command:      []string{"sh", "-c", script},
		VolumeMounts: []v1.VolumeMount{{Name: "marks", MountPath: "/marks"}},
	}
}

// WithGracePeriod sets the termination grace period.
func WithGracePeriod(seconds int64) func(*v1.Pod) {
	return func(p *v1.Pod) { p.Spec.TerminationGracePeriodSeconds = &seconds }
}

// WithRestartPolicy sets the pod's restart policy.
func WithRestartPolicy(policy v1.RestartPolicy) func(*v1.Pod) {
	return func(p *v1.Pod) { p.Spec.RestartPolicy = policy }
}

// WithInitContainer adds an init container that runs a shell script.
func WithInitContainer(name, script string) func(*v1.Pod) {
	return func(p *v1.Pod) { p.Spec.InitContainers = append(p.Spec.InitContainers, ShellContainer(name, script)) }
}

// WithPreStop gives the first container a preStop hook that runs a shell script.
func WithPreStop(script string) func(*v1.Pod) {
	return func(p *v1.Pod) {
		p.Spec.Containers[0].Lifecycle = &v1.Lifecycle{PreStop: &v1.LifecycleHandler{
			Exec: &v1.ExecAction{Command: []string{"sh", "-c", script}},
		}}
	}
}

// PinnedPod returns a pod for a node that logs that node's name.
func PinnedPod(f *Fixture, name, node string) *v1.Pod {
	return f.NewPod(name, "echo "+node+"; exec sleep 1d", TolerateAllTaints, WithGracePeriod(0), func(pod *v1.Pod) {
		pod.Spec.NodeSelector[v1.LabelHostname] = node
		pod.Spec.Volumes, pod.Spec.Containers[0].VolumeMounts = nil, nil
	})
}

// TolerateNodeOutages keeps a pod on a node that is unreachable.
func TolerateNodeOutages(p *v1.Pod) {
	for _, key := range []string{v1.TaintNodeNotReady, v1.TaintNodeUnreachable} {
		p.Spec.Tolerations = append(p.Spec.Tolerations, v1.Toleration{Key: key, Operator: v1.TolerationOpExists})
	}
}

// TolerateFor lets a pod stay for some seconds on a node with the NoExecute taint of that key.
func TolerateFor(key string, seconds int64) func(*v1.Pod) {
	return func(p *v1.Pod) {
		p.Spec.Tolerations = append(p.Spec.Tolerations,
			v1.Toleration{Key: key, Operator: v1.TolerationOpExists, Effect: v1.TaintEffectNoExecute, TolerationSeconds: &seconds})
	}
}
