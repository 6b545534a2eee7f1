// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri_test

import (
	"context"
	"testing"

	"github.com/containerd/errdefs"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

func TestCgroupDriverOfContainerd1IsReadFromItsStatus(t *testing.T) {
	const (
		systemd  = `{"runtimeType":"io.containerd.runc.v2","options":{"BinaryName":"","SystemdCgroup":true}}`
		cgroupfs = `{"runtimeType":"io.containerd.runc.v2","options":null}`
		kata     = `{"runtimeType":"io.containerd.kata.v2","options":{"ConfigPath":"/etc/kata"}}`
		legacy   = `{"runtimeType":"io.containerd.runtime.v1.linux"}`
	)
	config := func(runtimes string) string {
		return `{"systemdCgroup":true,"containerd":{"defaultRuntimeName":"main","runtimes":{` + runtimes + `}}}`
	}
	for info, want := range map[string]string{
		config(`"main":` + systemd + `,"a":` + cgroupfs): "SYSTEMD",
		config(`"main":` + cgroupfs + `,"a":` + systemd): "CGROUPFS",
		config(`"main":` + kata + `,"runc":` + systemd):  "SYSTEMD",
		config(`"main":` + legacy):                       "SYSTEMD",
		config(`"main":` + kata):                         "",
		"not JSON":                                       "",
	} {
		conn := &scripted{respond: func(_ context.Context, reply any) error {
			response, isStatus := reply.(*runtimeapi.StatusResponse)
			if !isStatus {
				return status.Error(codes.Unimplemented, "unknown method RuntimeConfig")
			}
			response.Info = map[string]string{"config": info}
			return nil
		}}
		got, err := cri.NewClient(conn, cri.ClientOptions{}).RuntimeConfig(t.Context())
		if want == "" && !errdefs.IsNotImplemented(err) || want != "" && (err != nil || got.GetLinux().GetCgroupDriver().String() != want) {
			t.Errorf("%s: got %v, %v; want %q", info, got, err, want)
		}
		if !requestOf[*runtimeapi.StatusRequest](t, conn).GetVerbose() {
			t.Error("the status request is not verbose")
		}
	}
}
