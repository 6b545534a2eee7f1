// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"net/url"
	"strings"
	"testing"

	"golang.org/x/net/http/httpproxy"

	"github.com/tombolo-dev/tombolo/deploy/systemd"
)

func TestProxyEnvironment(t *testing.T) {
	if !strings.Contains(systemd.ContainerdUnit, "\nEnvironmentFile=-"+environmentPath+"\n") {
		t.Errorf("the unit does not read %s", environmentPath)
	}
	joinProxy := &url.URL{Scheme: "http", User: url.UserPassword("u", `p"w`), Host: "join:3128"}
	const local = "localhost,127.0.0.0/8,::1"
	for name, test := range map[string]struct {
		proxy                *url.URL
		env                  map[string]string
		https, http, noProxy string
	}{
		"no proxy": {env: map[string]string{"NO_PROXY": "a"}},
		"the join's proxy": {
			proxy: joinProxy, env: map[string]string{"HTTPS_PROXY": "http://other:1"},
			https: "http://u:p%22w@join:3128", http: "http://u:p%22w@join:3128", noProxy: local,
		},
		"a password that Go cannot parse": {
			env:   map[string]string{"https_proxy": "http://u:100%sure@s:1"},
			https: "http://u:100%25sure@s:1", http: "http://u:100%25sure@s:1", noProxy: local,
		},
		"such a password without a scheme": {
			env:   map[string]string{"https_proxy": "u:100%sure@s:1"},
			https: "http://u:100%25sure@s:1", http: "http://u:100%25sure@s:1", noProxy: local,
		},
		"a pool that is exempt": {
			env:   map[string]string{"https_proxy": "http://s:1", "http_proxy": "http://h:1", "no_proxy": ".corp, a\"b\nlocalhost"},
			https: "http://s:1", http: "http://h:1", noProxy: `.corp,a\"b,` + local,
		},
	} {
		want := ""
		if test.https != "" {
			want = `HTTPS_PROXY="` + test.https + "\"\nHTTP_PROXY=\"" + test.http + "\"\nNO_PROXY=\"" + test.noProxy + "\"\n"
		}
		if got := proxyEnvironment(test.proxy, func(name string) (string, bool) { return test.env[name], true }); got != want {
			t.Errorf("%s: got\n%s\nwant\n%s", name, got, want)
		}
	}
}

func TestRegistryMirrorBypassesTheProxy(t *testing.T) {
	proxyFor := (&httpproxy.Config{HTTPProxy: "http://proxy:3128", NoProxy: strings.Join(loopback, ",")}).ProxyFunc()
	for host, direct := range map[string]bool{"127.0.0.1:1002": true, "[::1]:1002": true, "registry.example.com": false} {
		if proxy, err := proxyFor(&url.URL{Scheme: "http", Host: host}); err != nil || (proxy == nil) != direct {
			t.Errorf("%s has the proxy %v, %v", host, proxy, err)
		}
	}
}
