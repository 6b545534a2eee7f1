// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"strings"
	"testing"

	hostservice "github.com/tombolo-dev/tombolo/internal/hostd/service"
	"github.com/tombolo-dev/tombolo/test/stored"
)

func TestStoredRecordKeepsEveryField(t *testing.T) {
	stored.Each(t, "pool", "0.3", func(f *stored.Fixture) {
		record, err := ReadRecord(hostservice.System{Root: f.Unpack(".")})
		f.Must(err)
		f.Whole(f.Read("etc/tombolo/install.json"), record)
	})
}

func TestStoredServiceKeepsItsSettings(t *testing.T) {
	stored.Each(t, "pool", "0.2", func(f *stored.Fixture) {
		system := hostservice.System{Root: f.Unpack(".")}
		invitation, err := system.Invitation()
		f.Must(err)
		f.Equal("the invitation", invitation, string(f.Read("token")))

		environment, err := system.Environment()
		f.Must(err)
		_, endpoint, _ := strings.Cut(invitation, "@")
		want := map[string]string{"TOMBOLO_CONNECT": endpoint, "TOMBOLO_ROOT": "/var/lib/tombolo"}
		if f.Since("0.3") {
			want["TOMBOLO_OFFLINE_MAX"] = "720h0m0s"
			want["TOMBOLO_ALLOW_UPGRADES"] = "true"
		}
		for name, value := range want {
			f.Equal(name, environment[name], value)
		}
	})
}
