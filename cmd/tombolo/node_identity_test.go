// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestIdentityFlagsValidation(t *testing.T) {
	for name, tc := range map[string]struct {
		args []string
		want string
	}{
		"impersonation to ask":     {[]string{"--impersonate-node", "--bootstrap-kubeconfig=b"}, "--bootstrap-kubeconfig and --impersonate-node are mutually exclusive"},
		"two serving certificates": {[]string{"--rotate-server-certificates", "--tls-cert-file=c", "--tls-private-key-file=k"}, "--rotate-server-certificates and --tls-cert-file are mutually exclusive"},
		"two authorities":          {[]string{"--client-ca-from-cluster", "--client-ca-file=c"}, "--client-ca-from-cluster and --client-ca-file are mutually exclusive"},
		"address":                  {[]string{"--metrics-address=far"}, `--metrics-address "far"`},
	} {
		t.Run(name, func(t *testing.T) {
			err := parseNode(t, tc.args...).validate()
			var usage usageError
			if !errors.As(err, &usage) || !strings.Contains(err.Error(), tc.want) || strings.Contains(err.Error(), "\n") {
				t.Errorf("error = %v, want one of usage with %q", err, tc.want)
			}
		})
	}
}

func TestRestConfigDetectsBootstrapCredentials(t *testing.T) {
	file := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(file, []byte(`{"clusters":[{"name":"c","cluster":{"server":"https://192.0.2.1:6443"}}],"users":[{"name":"u","user":{"token":"t"}}],"contexts":[{"name":"x","context":{"cluster":"c","user":"u"}}],"current-context":"x"}`), 0o600); err != nil {
		t.Fatal(err)
	}
	for flag, want := range map[string]bool{"--kubeconfig=": false, "--bootstrap-kubeconfig=": true} {
		config, bootstrap, err := parseNode(t, flag+file).restConfig()
		if err != nil || bootstrap != want || config.Host != "https://192.0.2.1:6443" || config.BearerToken != "t" {
			t.Errorf("%s: %+v, only for asking: %v, error %v", flag, config, bootstrap, err)
		}
	}
}

func TestRestConfigImpersonatesNode(t *testing.T) {
	file := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(file, []byte(`{"clusters":[{"name":"c","cluster":{"server":"https://192.0.2.1:6443"}}],"contexts":[{"name":"x","context":{"cluster":"c"}}],"current-context":"x"}`), 0o600); err != nil {
		t.Fatal(err)
	}
	config, bootstrap, err := parseNode(t, "--name=edge-1", "--impersonate-node", "--kubeconfig="+file).restConfig()
	if err != nil || bootstrap {
		t.Fatalf("only for asking: %v, error %v", bootstrap, err)
	}
	if as := config.Impersonate; as.UserName != "system:node:edge-1" || !slices.Equal(as.Groups, []string{"system:nodes"}) {
		t.Errorf("it is %+v", as)
	}
}
