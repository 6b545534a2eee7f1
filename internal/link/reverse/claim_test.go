// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package reverse

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"strings"
	"testing"
	"time"
)

func TestNameYieldsToTheSameHostOrLaterToANewerCertificate(t *testing.T) {
	noon := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	held := claim{hostID: "a", issued: noon}
	for name, tc := range map[string]struct {
		holder, to claim
		connected  bool
		refused    string
	}{
		"the name is free":                                  {claim{}, held, false, ""},
		"the same host reconnects":                          {held, held, true, ""},
		"the same host with a renewed certificate":          {held, claim{hostID: held.hostID, issued: noon.Add(time.Hour)}, true, ""},
		"the same host with its previous certificate":       {held, claim{hostID: held.hostID, issued: noon.Add(-time.Hour)}, false, ""},
		"another host while the first is connected":         {held, claim{hostID: "b", issued: noon.Add(time.Hour)}, true, "is connected with another certificate"},
		"another host, certificate issued later":            {held, claim{hostID: "b", issued: noon.Add(time.Hour)}, false, ""},
		"another host, certificate issued earlier":          {held, claim{hostID: "b", issued: noon.Add(-time.Hour)}, false, "issued later"},
		"another host, certificate issued at the same time": {held, claim{hostID: "b", issued: noon}, false, "issued later"},
	} {
		err := tc.holder.yield(tc.to, tc.connected)
		if (err == nil) != (tc.refused == "") || err != nil && !strings.Contains(err.Error(), tc.refused) {
			t.Errorf("%s: %v, want %q", name, err, tc.refused)
		}
	}
}

func TestNameComesFromTheCertificate(t *testing.T) {
	for name, tc := range map[string]struct {
		cert *x509.Certificate
		want string
	}{
		"matching name":  {&x509.Certificate{DNSNames: []string{"edge-1", "edge-1.example.com"}}, ""},
		"another one":    {&x509.Certificate{DNSNames: []string{"edge-2", "edge-2.example.com"}}, "has the name edge-2, edge-2.example.com"},
		"only a CN":      {&x509.Certificate{Subject: pkix.Name{CommonName: "edge-1"}}, "has the name edge-1"},
		"part of a name": {&x509.Certificate{DNSNames: []string{"edge-11", "edge"}}, "reverse://edge-1 (--host)"},
	} {
		err := checkName(tc.cert, "edge-1")
		if (err == nil) != (tc.want == "") || err != nil && !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: %v, want %q", name, err, tc.want)
		}
	}
}
