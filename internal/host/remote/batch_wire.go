// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"errors"
	"maps"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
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

func requestToWire(method string, call proto.Message, wanted *batch.Request) (*batchpb.CallAndInspectRequest, error) {
	encoded, err := proto.Marshal(call)
	if err != nil {
		return nil, err
	}
	r := &batchpb.CallAndInspectRequest{Method: method, Request: encoded, Labels: wanted.Labels, TerminationMessages: true}
	if method != runtimeapi.RuntimeService_CreateContainer_FullMethodName {
		return r, nil
	}
	r.Start = &batchpb.Start{WithinMilliseconds: uint32(batch.StartWithin / time.Millisecond)}
	if len(wanted.HostsFile) > 0 {
		r.Start.HostsFile, err = proto.Marshal(&hostpb.EnsureHostsFileRequest{Uid: string(wanted.UID), Content: wanted.HostsFile})
	}
	return r, err
}

func inspectionToWire(pod *batch.Pod) (*batchpb.Pod, error) {
	out := &batchpb.Pod{TerminationMessages: pod.Messages}
	return out, errors.Join(
		encodeAll(pod.Sandboxes, &out.Sandboxes), encodeAll(pod.SandboxStatuses, &out.SandboxStatuses),
		encodeAll(pod.Containers, &out.Containers), encodeAll(pod.ContainerStatuses, &out.ContainerStatuses))
}

// resultFromWire omits whatever is missing or malformed, so that the caller inspects the pod itself.
func resultFromWire(r *batchpb.CallAndInspectResponse) (result batch.Result) {
	result.CanStart = r.GetCanStart()
	if start := r.GetStart(); start != nil {
		result.Started = true
		result.StartErr = status.Error(codes.Code(start.GetCode()), start.GetMessage())
	}
	if sandbox := (&runtimeapi.PodSandboxStatus{}); len(r.GetSandboxStatus()) > 0 && proto.Unmarshal(r.GetSandboxStatus(), sandbox) == nil {
		result.Sandbox = sandbox
	}
	in, pod := r.GetPod(), &batch.Pod{}
	if in == nil || len(in.GetSandboxes()) != len(in.GetSandboxStatuses()) || len(in.GetContainers()) != len(in.GetContainerStatuses()) {
		return result
	}
	pod.Messages = in.GetTerminationMessages()
	maps.DeleteFunc(pod.Messages, func(_ string, text []byte) bool { return len(text) > batch.MessageBytes })
	if errors.Join(
		decodeAll(in.GetSandboxes(), &pod.Sandboxes), decodeAll(in.GetSandboxStatuses(), &pod.SandboxStatuses),
		decodeAll(in.GetContainers(), &pod.Containers), decodeAll(in.GetContainerStatuses(), &pod.ContainerStatuses),
	) == nil {
		result.Pod = pod
	}
	return result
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
