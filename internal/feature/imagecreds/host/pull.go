// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"  //nolint:depguard // this file proxies a CRI call and must preserve its status
	"google.golang.org/grpc/status" //nolint:depguard // as above
	"google.golang.org/protobuf/proto"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// Conn returns a CRI connection that adds the providers' credentials to each PullImage request that has none.
func (p *Providers) Conn(runtime grpc.ClientConnInterface) grpc.ClientConnInterface {
	if len(p.plugins) == 0 {
		return runtime
	}
	return &authenticatingConn{ClientConnInterface: runtime, providers: p}
}

type authenticatingConn struct {
	grpc.ClientConnInterface
	providers *Providers
}

func (c *authenticatingConn) Invoke(ctx context.Context, method string, args, reply any, options ...grpc.CallOption) error {
	request, isPull := args.(*runtimeapi.PullImageRequest)
	if !isPull || request.GetAuth() != nil {
		return c.ClientConnInterface.Invoke(ctx, method, args, reply, options...)
	}
	return c.providers.pull(ctx, request, func(request *runtimeapi.PullImageRequest) error {
		return c.ClientConnInterface.Invoke(ctx, method, request, reply, options...)
	})
}

// pull tries the providers' credentials in order, or pulls anonymously if there are none. The error starts with the runtime's
// message, which clients classify by its prefix, and ends with the failures of the providers.
func (p *Providers) pull(ctx context.Context, request *runtimeapi.PullImageRequest, send func(*runtimeapi.PullImageRequest) error) error {
	credentials, problems := p.lookUp(ctx, request.GetImage().GetImage())
	if len(credentials) == 0 {
		err := send(request)
		if err == nil || len(problems) == 0 {
			return err
		}
		return status.Error(status.Code(err), status.Convert(err).Message()+"; "+strings.Join(problems, "; "))
	}
	var code codes.Code
	for _, credential := range credentials {
		authenticated := proto.CloneOf(request)
		authenticated.Auth = &runtimeapi.AuthConfig{Username: credential.Username, Password: credential.Password}
		err := send(authenticated)
		if err == nil {
			return nil
		}
		code = status.Code(err)
		// A registry's error may echo the credentials.
		message := fmt.Sprintf("%s (using credential provider %q)", redact(status.Convert(err).Message(), secretsOf(credential)), credential.Source.Name)
		problems = slices.Insert(problems, 0, message)
		if code == codes.Canceled || ctx.Err() != nil {
			break
		}
	}
	return status.Error(code, strings.Join(problems, "; "))
}
