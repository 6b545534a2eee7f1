// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"errors"
	"maps"
	"time"

	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/host/hostpb"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch/batchpb"
)

// batchable reports whether BatchService accepts a method.
func batchable(method string) bool {
	return method == runtimeapi.RuntimeService_RunPodSandbox_FullMethodName ||
		method == runtimeapi.RuntimeService_CreateContainer_FullMethodName ||
		method == runtimeapi.RuntimeService_StartContainer_FullMethodName ||
		method == runtimeapi.RuntimeService_StopPodSandbox_FullMethodName ||
		method == runtimeapi.RuntimeService_ListPodSandbox_FullMethodName
}

func startToWire(uid types.UID, hostsFile []byte) (start *batchpb.Start, err error) {
	start = &batchpb.Start{WithinMilliseconds: uint32(batch.StartWithin / time.Millisecond)}
	if len(hostsFile) > 0 {
		start.HostsFile, err = proto.Marshal(&hostpb.EnsureHostsFileRequest{Uid: string(uid), Content: hostsFile})
	}
	return start, err
}

func inspectionToWire(pod *batch.Pod) (*batchpb.Pod, error) {
	out := &batchpb.Pod{TerminationMessages: pod.Messages}
	return out, errors.Join(
		encodeAll(pod.Sandboxes, &out.Sandboxes), encodeAll(pod.SandboxStatuses, &out.SandboxStatuses),
		encodeAll(pod.Containers, &out.Containers), encodeAll(pod.ContainerStatuses, &out.ContainerStatuses))
}

// sandboxStatusFromWire returns nil if the status is missing or malformed, so that the caller reads it itself.
func sandboxStatusFromWire(encoded []byte) *runtimeapi.PodSandboxStatus {
	sandbox := &runtimeapi.PodSandboxStatus{}
	if len(encoded) == 0 || proto.Unmarshal(encoded, sandbox) != nil {
		return nil
	}
	return sandbox
}

// inspectionFromWire returns nil if the inspection is missing or malformed, so that the caller inspects the pod itself.
func inspectionFromWire(in *batchpb.Pod) *batch.Pod {
	if in == nil || len(in.GetSandboxes()) != len(in.GetSandboxStatuses()) || len(in.GetContainers()) != len(in.GetContainerStatuses()) {
		return nil
	}
	pod := &batch.Pod{Messages: in.GetTerminationMessages()}
	maps.DeleteFunc(pod.Messages, func(_ string, text []byte) bool { return len(text) > batch.MessageBytes })
	if errors.Join(
		decodeAll(in.GetSandboxes(), &pod.Sandboxes), decodeAll(in.GetSandboxStatuses(), &pod.SandboxStatuses),
		decodeAll(in.GetContainers(), &pod.Containers), decodeAll(in.GetContainerStatuses(), &pod.ContainerStatuses),
	) != nil {
		return nil
	}
	return pod
}

func encodeAll[M proto.Message](messages []M, into *[][]byte) error {
	for _, m := range messages {
		data, err := proto.Marshal(m)
		if err != nil {
			return err
		}
		*into = append(*into, data)
	}
	return nil
}

func decodeAll[T any, M interface {
	*T
	proto.Message
}](encoded [][]byte, into *[]M) error {
	for _, data := range encoded {
		m := M(new(T))
		if err := proto.Unmarshal(data, m); err != nil {
			return err
		}
		*into = append(*into, m)
	}
	return nil
}
