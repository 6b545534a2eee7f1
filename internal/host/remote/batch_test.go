// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"context"
	"errors"
	"net"
	"path"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/test/bufconn"
	"google.golang.org/protobuf/encoding/protowire"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host/hostpb"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch/batchpb"
	"github.com/tombolo-dev/tombolo/test/bubble"
)

var batchOwner = cri.Identity{Cluster: "c", Node: "n"}

// onePodRuntime has the container "own" of the pod "a", and "foreign", which no node created.
type onePodRuntime struct {
	grpc.ClientConnInterface
	// before, if set, runs at the start of each call and may fail it.
	before func(ctx context.Context, method string) error

	mu    sync.Mutex
	calls []string
}

func (r *onePodRuntime) Invoke(ctx context.Context, method string, args, reply any, _ ...grpc.CallOption) error {
	r.mu.Lock()
	r.calls = append(r.calls, path.Base(method))
	r.mu.Unlock()
	if r.before != nil {
		if err := r.before(ctx, path.Base(method)); err != nil {
			return err
		}
	}
	labels := batchOwner.Labels()
	labels[cri.LabelPodUID] = "a"
	switch out := reply.(type) {
	case *runtimeapi.CreateContainerResponse:
		out.ContainerId = "own"
	case *runtimeapi.ListContainersResponse:
		out.Containers = []*runtimeapi.Container{{Id: "own", Labels: labels}, {Id: "foreign"}}
	case *runtimeapi.ContainerStatusResponse:
		if out.Status = (&runtimeapi.ContainerStatus{Id: args.(*runtimeapi.ContainerStatusRequest).GetContainerId()}); out.Status.Id == "own" {
			out.Status.Labels = labels
		}
	}
	return nil
}

func (r *onePodRuntime) called() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.calls)
}

// serveBatches serves until the test ends, and returns a function that connects a new process of one node.
func serveBatches(t *testing.T, o ServerOptions) func() *grpc.ClientConn {
	t.Helper()
	o.Host = &fakeHost{}
	listener := bufconn.Listen(1 << 16)
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() { _ = NewServer(o).Serve(ctx, listener) })
	t.Cleanup(func() { cancel(); wg.Wait() })
	return func() *grpc.ClientConn { return dialBatches(t, listener.DialContext) }
}

func dialBatches(t *testing.T, dial func(context.Context) (net.Conn, error)) *grpc.ClientConn {
	t.Helper()
	conn, err := NewConn(ConnOptions{Local: true, Dial: dial, Node: func() string { return "node n" }, Negotiated: func(string, error) {}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}

func startInBatch(ctx context.Context, conn *grpc.ClientConn, req *runtimeapi.StartContainerRequest) (*batch.Pod, error) {
	ctx, request := batch.WithRequest(ctx, batchOwner, "a", time.Now())
	_, err := runtimeapi.NewRuntimeServiceClient(conn).StartContainer(ctx, req)
	return request.Pod, err
}

func startOwn() *runtimeapi.StartContainerRequest {
	return &runtimeapi.StartContainerRequest{ContainerId: "own"}
}

func TestBatchReportsItsCallEvenIfTheInspectionFails(t *testing.T) {
	whole := []string{"StartContainer", "ListPodSandbox", "ListContainers", "ContainerStatus"}
	for name, tc := range map[string]struct {
		fails, hangs string
		code         codes.Code
		calls        []string
		inspected    bool
	}{
		"success":          {calls: whole, inspected: true},
		"call fails":       {fails: "StartContainer", code: codes.Aborted, calls: whole[:1]},
		"list fails":       {fails: "ListContainers", calls: whole[:3]},
		"status fails":     {fails: "ContainerStatus", calls: whole},
		"inspection hangs": {hangs: "ListPodSandbox", calls: whole[:2]},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				runtime := &onePodRuntime{before: func(ctx context.Context, method string) error {
					if method == tc.hangs {
						<-ctx.Done()
					}
					if method == tc.fails || method == tc.hangs {
						return status.Error(codes.Aborted, "injected")
					}
					return nil
				}}
				pod, err := startInBatch(t.Context(), serveBatches(t, ServerOptions{Runtime: runtime})(), startOwn())
				if status.Code(err) != tc.code || (pod != nil) != tc.inspected {
					t.Fatalf("got %v and %v, want inspected: %t and %s", pod, err, tc.inspected, tc.code)
				}
				if pod != nil && (len(pod.Containers) != 1 || pod.ContainerStatuses[0].GetId() != "own") {
					t.Errorf("inspection: %v", pod)
				}
				if diff := cmp.Diff(tc.calls, runtime.called()); diff != "" {
					t.Errorf("runtime calls (-want +got):\n%s", diff)
				}
			})
		})
	}
}

func TestCreationInABatchStartsTheContainerOnce(t *testing.T) {
	for name, tc := range map[string]struct {
		creation time.Duration
		code     codes.Code
		started  bool
	}{
		"the start succeeds":   {started: true},
		"the start fails":      {code: codes.Aborted, started: true},
		"the creation is slow": {creation: batch.StartWithin},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				starts := 0
				runtime := &onePodRuntime{before: func(_ context.Context, method string) error {
					switch method {
					case "CreateContainer":
						time.Sleep(tc.creation)
					case "StartContainer":
						starts++
						return status.Error(tc.code, "injected")
					}
					return nil
				}}
				client := runtimeapi.NewRuntimeServiceClient(serveBatches(t, ServerOptions{Runtime: runtime})())
				ctx, request := batch.WithRequest(t.Context(), batchOwner, "a", time.Now())
				if _, err := client.CreateContainer(ctx, &runtimeapi.CreateContainerRequest{}); err != nil || request.Started != tc.started {
					t.Fatalf("the creation returned %v and %+v", err, request.Result)
				}
				_, err := client.StartContainer(ctx, startOwn())
				if status.Code(err) != tc.code || starts != 1 || (request.Pod != nil) != (err == nil) {
					t.Errorf("the start returned %v and %+v after %d calls", err, request.Result, starts)
				}
			})
		})
	}
}

func TestHostPolicyAppliesInsideABatch(t *testing.T) {
	runtime := &onePodRuntime{}
	conn := serveBatches(t, ServerOptions{Runtime: runtime, Policy: noPolicy{}})()
	newer := startOwn()
	newer.ProtoReflect().SetUnknown(protowire.AppendVarint(protowire.AppendTag(nil, 99, protowire.VarintType), 1))
	for name, req := range map[string]*runtimeapi.StartContainerRequest{"foreign container": {ContainerId: "foreign"}, "unknown field": newer} {
		if _, err := startInBatch(t.Context(), conn, req); status.Code(err) != codes.PermissionDenied {
			t.Errorf("%s: %v", name, err)
		}
	}
	ctx, _ := batch.WithRequest(t.Context(), batchOwner, "a", time.Now())
	if _, err := runtimeapi.NewRuntimeServiceClient(conn).RunPodSandbox(ctx, &runtimeapi.RunPodSandboxRequest{}); status.Code(err) != codes.PermissionDenied {
		t.Errorf("denied sandbox: %v", err)
	}
	if diff := cmp.Diff([]string{"ContainerStatus"}, runtime.called()); diff != "" {
		t.Errorf("runtime calls (-want +got):\n%s", diff)
	}
	if pod, err := startInBatch(t.Context(), conn, startOwn()); pod == nil || err != nil {
		t.Errorf("own container: %v, %v", pod, err)
	}
}

func TestBatchStopsWhenItsProcessIsFencedOff(t *testing.T) {
	runtime := &onePodRuntime{}
	connect := serveBatches(t, ServerOptions{Runtime: runtime})
	older, newer := connect(), connect()
	runtime.before = func(context.Context, string) error {
		return NewClient(newer, ClientOptions{}).SetCgroupTiers(t.Context(), 2)
	}
	if pod, err := startInBatch(t.Context(), older, startOwn()); pod != nil || err != nil {
		t.Errorf("got %v, %v; want success without an inspection", pod, err)
	}
	if _, err := startInBatch(t.Context(), older, startOwn()); status.Code(err) != codes.Unavailable {
		t.Errorf("batch of a replaced process: %v", err)
	}
	if diff := cmp.Diff([]string{"StartContainer"}, runtime.called()); diff != "" {
		t.Errorf("runtime calls (-want +got):\n%s", diff)
	}
}

func TestBatchedCallOutlivesItsCallerAndIsJoinedByASingleCall(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		release := make(chan struct{})
		runtime := &onePodRuntime{before: func(ctx context.Context, _ string) error { <-release; return ctx.Err() }}
		conn := serveBatches(t, ServerOptions{Runtime: runtime})()
		ctx, cancel := context.WithCancel(t.Context())
		var calls sync.WaitGroup
		calls.Go(func() { _, _ = startInBatch(ctx, conn, startOwn()) })
		synctest.Wait()
		cancel()
		calls.Go(func() {
			if _, err := runtimeapi.NewRuntimeServiceClient(conn).StartContainer(t.Context(), startOwn()); err != nil {
				t.Error(err)
			}
		})
		synctest.Wait()
		close(release)
		calls.Wait()
		if diff := cmp.Diff([]string{"StartContainer"}, runtime.called()); diff != "" {
			t.Errorf("runtime calls (-want +got):\n%s", diff)
		}
	})
}

func TestMalformedBatchIsRejected(t *testing.T) {
	runtime := &onePodRuntime{}
	client := batchpb.NewBatchServiceClient(serveBatches(t, ServerOptions{Runtime: runtime})())
	start, labels := runtimeapi.RuntimeService_StartContainer_FullMethodName, batchOwner.Labels()
	for req, want := range map[*batchpb.CallAndInspectRequest]codes.Code{
		{Method: runtimeapi.RuntimeService_ExecSync_FullMethodName, Labels: labels}: codes.Unimplemented,
		{Method: start}: codes.InvalidArgument,
		{Method: start, Labels: labels, Request: []byte{0xff}}: codes.InvalidArgument,
	} {
		if _, err := client.CallAndInspect(t.Context(), req); status.Code(err) != want {
			t.Errorf("%v: %v, want %s", req, err, want)
		}
	}
	if calls := runtime.called(); len(calls) > 0 {
		t.Errorf("runtime calls: %v", calls)
	}
}

func TestOlderHostIsOfferedOneBatchPerConnection(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		runtime, offered := &onePodRuntime{}, make(chan struct{}, 10)
		server := grpc.NewServer(grpc.UnknownServiceHandler(func(any, grpc.ServerStream) error {
			offered <- struct{}{}
			return status.Error(codes.Unimplemented, "unknown service")
		}))
		current := NewServer(ServerOptions{})
		defer current.stop()
		hostpb.RegisterHostServiceServer(server, &factsService{own: supportedProtocols(""), clock: current.options.Clock})
		runtimeapi.RegisterRuntimeServiceServer(server, &runtimeForwarder{to: runtimeapi.NewRuntimeServiceClient(runtime), mutations: current.mutations})
		listener, dialed := bufconn.Listen(1<<16), make(chan net.Conn, 10)
		go func() { _ = server.Serve(listener) }()
		defer server.Stop()
		conn := dialBatches(t, func(ctx context.Context) (net.Conn, error) {
			c, err := listener.DialContext(ctx)
			if err == nil {
				dialed <- c
			}
			return c, err
		})
		for connection := 1; connection <= 2; connection++ {
			conn.Connect()
			synctest.Wait()
			for range 2 {
				if pod, err := startInBatch(t.Context(), conn, startOwn()); pod != nil || err != nil {
					t.Fatalf("got %v, %v; want success without an inspection", pod, err)
				}
			}
			if calls := runtime.called(); len(offered) != connection || len(calls) != 2*connection {
				t.Errorf("after connection %d: %d batches, runtime calls %v", connection, len(offered), calls)
			}
			_ = (<-dialed).Close()
			synctest.Wait()
		}
	})
}

func TestHostThatCannotBatchAListStillGetsTheOtherBatches(t *testing.T) {
	b := newBatcher(func() uint64 { return 1 })
	var sent []string
	invoke := func(_ context.Context, method string, req, _ any, _ *grpc.ClientConn, _ ...grpc.CallOption) error {
		sent = append(sent, path.Base(method))
		if batched, ok := req.(*batchpb.CallAndInspectRequest); ok && batched.GetMethod() == runtimeapi.RuntimeService_ListPodSandbox_FullMethodName {
			return status.Error(codes.Unimplemented, "method cannot be batched")
		}
		return nil
	}
	ctx, _ := batch.WithRequest(t.Context(), batchOwner, "a", time.Now())
	list := func() error {
		method := runtimeapi.RuntimeService_ListPodSandbox_FullMethodName
		return b.intercept(ctx, method, &runtimeapi.ListPodSandboxRequest{}, &runtimeapi.ListPodSandboxResponse{}, nil, invoke)
	}
	err := errors.Join(list(), list(),
		b.intercept(ctx, runtimeapi.RuntimeService_StartContainer_FullMethodName, startOwn(), &runtimeapi.StartContainerResponse{}, nil, invoke))
	if want := []string{"CallAndInspect", "ListPodSandbox", "ListPodSandbox", "CallAndInspect"}; err != nil || !slices.Equal(sent, want) {
		t.Errorf("the calls are %v with the error %v, want %v", sent, err, want)
	}
}

func TestOversizedTerminationMessageOfABatchIsDropped(t *testing.T) {
	messages := map[string][]byte{"fits": make([]byte, batch.MessageBytes), "oversized": make([]byte, batch.MessageBytes+1)}
	got := resultFromWire(&batchpb.CallAndInspectResponse{Pod: &batchpb.Pod{TerminationMessages: messages}}).Pod.Messages
	if len(got) != 1 || got["fits"] == nil {
		t.Errorf("the result has %d messages", len(got))
	}
}
