// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package connholder

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	"github.com/containerd/errdefs/pkg/errgrpc"
	"google.golang.org/grpc"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/host"
)

// Conn returns conn for a process that may be killed, and may follow one that was. Starts of sandboxes and containers go on when this process
// ends. A call waits for the one that an earlier process made for the same, and that the runtime is still busy with or takes back, and has its result.
func (h *Holder) Conn(conn grpc.ClientConnInterface) grpc.ClientConnInterface {
	return lastingConn{ClientConnInterface: conn, heir: h}
}

type lastingConn struct {
	grpc.ClientConnInterface
	heir *Holder
}

// Invoke makes a unary call.
func (c lastingConn) Invoke(ctx context.Context, method string, args, reply any, opts ...grpc.CallOption) error {
	switch r := args.(type) {
	case *runtimeapi.StartContainerRequest:
		err := c.heir.invoke(ctx, nil, method, args, reply, opts...)
		if err != nil && strings.Contains(err.Error(), starting) {
			return c.awaitStart(ctx, r.GetContainerId(), err)
		}
		return err
	case *runtimeapi.RunPodSandboxRequest:
		id, err := c.awaitName(ctx, func() error { return c.heir.invoke(ctx, nil, method, args, reply, opts...) })
		if answer, ok := reply.(*runtimeapi.RunPodSandboxResponse); ok && id != "" && c.isReady(ctx, id) {
			answer.PodSandboxId = id
			return nil
		}
		return err
	case *runtimeapi.CreateContainerRequest:
		_, err := c.awaitName(ctx, func() error { return c.ClientConnInterface.Invoke(ctx, method, args, reply, opts...) })
		return err
	default:
		return c.ClientConnInterface.Invoke(ctx, method, args, reply, opts...)
	}
}

// What containerd says when an earlier call for the same is under way. A name stays reserved for what was made, too.
const starting = "is already in starting state"

var reserved = regexp.MustCompile(`is reserved for "([0-9a-f]+)"`)

const (
	// lookPeriod is how often it is looked whether an earlier call has ended.
	lookPeriod = 100 * time.Millisecond
	// namePatience is how long a name may be taken by a call that is being taken back. Then the user is to know.
	namePatience = 10 * time.Second
)

// isReady says whether a sandbox is, so that it can be the result of the call that its name was refused to.
func (c lastingConn) isReady(ctx context.Context, id string) bool {
	got, err := runtimeapi.NewRuntimeServiceClient(c.ClientConnInterface).PodSandboxStatus(ctx, &runtimeapi.PodSandboxStatusRequest{PodSandboxId: id})
	return err == nil && got.GetStatus().GetState() == runtimeapi.PodSandboxState_SANDBOX_READY
}

// awaitName makes a call that makes something, and makes it again as long as the name is taken by something that does not exist yet, or any more.
// If it exists, its id is returned with the refusal.
func (c lastingConn) awaitName(ctx context.Context, call func() error) (id string, err error) {
	begin := c.heir.clock.Now()
	for {
		err := call()
		if err == nil {
			return "", nil
		}
		holder := reserved.FindStringSubmatch(err.Error())
		if holder == nil || c.heir.clock.Since(begin) > namePatience {
			return "", err
		}
		if exists, problem := c.exists(ctx, holder[1]); problem != nil {
			return "", problem
		} else if exists {
			return holder[1], err
		}
		if err := c.pause(ctx); err != nil {
			return "", err
		}
	}
}

// pause returns when it is time to look again, or why ctx has ended, as a status.
func (c lastingConn) pause(ctx context.Context) error {
	timer := c.heir.clock.NewTimer(lookPeriod)
	defer timer.Stop()
	select {
	case <-timer.C():
		return nil
	case <-ctx.Done():
	}
	if errors.Is(context.Cause(ctx), host.ErrStopping) {
		return errStopping
	}
	return errgrpc.ToGRPC(ctx.Err())
}

// exists says whether there is a sandbox or container of an id.
func (c lastingConn) exists(ctx context.Context, id string) (bool, error) {
	runtime := runtimeapi.NewRuntimeServiceClient(c.ClientConnInterface)
	_, err := runtime.PodSandboxStatus(ctx, &runtimeapi.PodSandboxStatusRequest{PodSandboxId: id})
	if isNotFound(err) {
		_, err = runtime.ContainerStatus(ctx, &runtimeapi.ContainerStatusRequest{ContainerId: id})
	}
	if isNotFound(err) {
		return false, nil
	}
	return err == nil, err
}

func isNotFound(err error) bool { return errdefs.IsNotFound(errgrpc.ToNative(err)) }

// awaitStart waits for the end of an earlier start, and returns refusal if the container does not run then.
func (c lastingConn) awaitStart(ctx context.Context, id string, refusal error) error {
	for {
		got, err := runtimeapi.NewRuntimeServiceClient(c.ClientConnInterface).ContainerStatus(ctx, &runtimeapi.ContainerStatusRequest{ContainerId: id})
		switch {
		case isNotFound(err):
			return refusal
		case err != nil:
			return err
		case got.GetStatus().GetStartedAt() > 0: // it may have ended since
			return nil
		case got.GetStatus().GetState() != runtimeapi.ContainerState_CONTAINER_CREATED:
			return refusal
		}
		if err := c.pause(ctx); err != nil {
			return err
		}
	}
}
