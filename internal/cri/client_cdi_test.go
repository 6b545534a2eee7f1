// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri_test

import (
	"context"
	"strings"
	"testing"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

func TestRuntimeThatIgnoresCDIIsRecognized(t *testing.T) {
	for _, c := range []struct{ version, config, want string }{
		{"1.6.20~ds1", `{}`, "containerd 1.6.20 has no CDI"},
		{"1.7.24", `{"enableCDI": false, "registry": {}}`, "enable_cdi = true"},
		{"v1.7.24", `{"enableCDI": true}`, ""},
		{"v2.4.4", `{}`, ""},
	} {
		conn := &scripted{respond: func(_ context.Context, reply any) error {
			switch response := reply.(type) {
			case *runtimeapi.VersionResponse:
				response.RuntimeName, response.RuntimeVersion = "containerd", c.version
			case *runtimeapi.StatusResponse:
				response.Info = cri.OnlyCDIInfo(map[string]string{"config": c.config})
			}
			return nil
		}}
		got, err := cri.NewClient(conn, cri.ClientOptions{}).IgnoresCDI(t.Context())
		if err != nil || !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s with %s: got %q and %v, want %q", c.version, c.config, got, err, c.want)
		}
	}
}
