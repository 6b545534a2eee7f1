// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"strings"
	"testing"

	"github.com/containerd/errdefs"
	"github.com/google/go-cmp/cmp"

	nfspb "github.com/tombolo-dev/tombolo/internal/feature/nfs/pb"
	"github.com/tombolo-dev/tombolo/internal/host/policy"
)

func parse(server, path string, options ...string) (share, error) {
	return parseShare(&nfspb.MountRequest{Server: server, Path: path, Options: options})
}

func TestShareBecomesTheHelpersArguments(t *testing.T) {
	for _, tc := range []struct {
		server, path            string
		options                 []string
		wantSource, wantOptions string
	}{
		{"NAS_1.lan", "/my files/$(reboot);x", nil, "NAS_1.lan:/my files/$(reboot);x", "retry=0"},
		{"fd00::1", "/", []string{"hard, nfsvers=4.1", "ro"}, "[fd00::1]:/", "retry=0,hard,nfsvers=4.1,ro"},
		{"[fd00::1]", "/", []string{"bg,retry=5"}, "[fd00::1]:/", "retry=5"},
		{"192.0.2.1", "/-o", []string{"-f"}, "192.0.2.1:/-o", "retry=0,-f"},
	} {
		s, err := parse(tc.server, tc.path, tc.options...)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff([]string{tc.wantSource, "/target", "-n", "-o", tc.wantOptions}, s.arguments("/target")); diff != "" {
			t.Errorf("%s (-want +got):\n%s", tc.server, diff)
		}
	}
}

func TestInvalidShareNamesItsField(t *testing.T) {
	for _, tc := range []struct{ server, path, option, field string }{
		{"", "/", "", "nfs.server"},
		{"-oremount", "/", "", "nfs.server"},
		{"nas:2049", "/", "", "nfs.server"},
		{"nas,other", "/", "", "nfs.server"},
		{"nas; reboot", "/", "", "nfs.server"},
		{"nas", "export", "", "nfs.path"},
		{"nas", "/a\nb", "", "nfs.path"},
		{"nas", "/", "hard,bind", "mountOptions"},
		{"nas", "/", "a\x00b", "mountOptions"},
	} {
		if _, err := parse(tc.server, tc.path, tc.option); !errdefs.IsInvalidArgument(err) || !strings.Contains(err.Error(), tc.field) {
			t.Errorf("%+v: got %v", tc, err)
		}
	}
}

func TestPolicyDeniesOtherServersAlsoInOptions(t *testing.T) {
	p, err := policy.Parse([]byte("apiVersion: tombolo.dev/v1alpha1\nkind: HostPolicy\nallow: {nfsServers: [nas]}"), policy.Dirs{})
	if err != nil {
		t.Fatal(err)
	}
	for _, tc := range []struct {
		server, option string
		denied         bool
	}{
		{"nas", "clientaddr=192.0.2.2", false},
		{"other", "", true},
		{"nas", "hard,addr=192.0.2.1", true},
		{"nas", " mounthost=other", true},
		{"nas", "mountaddr=192.0.2.1", true},
	} {
		s, err := parse(tc.server, "/", tc.option)
		if err != nil {
			t.Fatal(err)
		}
		if err := s.check(p); errdefs.IsPermissionDenied(err) != tc.denied || s.check(nil) != nil {
			t.Errorf("%+v: got %v", tc, err)
		}
	}
}
