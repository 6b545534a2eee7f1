// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package settings

import "testing"

func TestNamesDerivedFromFlag(t *testing.T) {
	for flag, want := range map[string]struct{ key, env string }{
		"name":                {"name", "TOMBOLO_NAME"},
		"host-ca-file":        {"hostCAFile", "TOMBOLO_HOST_CA_FILE"},
		"tls-cert-file":       {"tlsCertFile", "TOMBOLO_TLS_CERT_FILE"},
		"host-ssh-host-key":   {"hostSSHHostKey", "TOMBOLO_HOST_SSH_HOST_KEY"},
		"cgroups-per-qos":     {"cgroupsPerQOS", "TOMBOLO_CGROUPS_PER_QOS"},
		"pod-max-pids":        {"podMaxPIDs", "TOMBOLO_POD_MAX_PIDS"},
		"manifest-url-header": {"manifestURLHeader", "TOMBOLO_MANIFEST_URL_HEADER"},
		"v":                   {"v", "TOMBOLO_V"},
		"config":              {"", "TOMBOLO_CONFIG"},
		"help":                {"", "TOMBOLO_HELP"},
	} {
		if got := Key(flag); got != want.key {
			t.Errorf("key of --%s: %q, want %q", flag, got, want.key)
		}
		if got := EnvName(flag); got != want.env {
			t.Errorf("variable of --%s: %q, want %q", flag, got, want.env)
		}
	}
}
