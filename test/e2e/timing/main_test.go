// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package timing

import (
	"os"
	"testing"

	"github.com/tombolo-dev/tombolo/test/framework"
)

func TestMain(m *testing.M) {
	if port := os.Getenv(hangingRegistryVariable); port != "" {
		serveHangingRegistry(port)
	}
	framework.Main(m)
}
