// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"os"
	"testing"

	"github.com/tombolo-dev/tombolo/test/framework"
)

func TestMain(m *testing.M) {
	if archive := os.Getenv(privateVariable); archive != "" {
		servePrivateRegistry(archive)
	}
	framework.Main(m)
}
