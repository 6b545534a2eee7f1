// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package link

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/internal/link/pki"
	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// TestNodeReportsWhyHostIsUnreachable covers the same failures on the node's side.
func TestNodeReportsWhyHostIsUnreachable(t *testing.T) {
	t.Parallel()
	env := framework.SharedEnvironment(t)
	shared := framework.SharedNode(t)
	shared.RequireTLS(t)
	certs := framework.MakeCertificates(t, shared)
	dir := t.TempDir()
	for _, tc := range []struct {
		name, message string
		node          tls.Certificate
		stranger      bool // the node trusts a different CA than the host's
	}{
		{name: "expired", message: "expired", node: certs.Expired},
		{name: "foreign", message: "certificate", node: certs.Foreign},
		{name: "distrust", message: "unknown authority", node: certs.Right, stranger: true},
	} {
		t.Run(tc.name, func(t *testing.T) {
			node := shared.SecondNode(t)
			framework.Must(t, node.PrepareNode(t.Context()))
			files := map[string]string{}
			for kind, data := range map[string][]byte{"cert": certificatePEM(tc.node), "key": keyPEM(t, tc.node)} {
				files[kind] = filepath.Join(dir, tc.name+"."+kind)
				framework.Must(t, os.WriteFile(files[kind], data, 0o600))
			}
			files["ca"] = filepath.Join(env.PKIDir, "ca.crt")
			if tc.stranger {
				other, err := pki.NewCA("tombolo", pki.Lifetime{From: time.Now(), Validity: time.Hour})
				framework.Must(t, err)
				files["ca"] = filepath.Join(dir, "other.crt")
				framework.Must(t, os.WriteFile(files["ca"], other.Pair().CertificatePEM, 0o600))
			}
			node.NodeCommand = append(node.NodeCommand, "--host-ca-file", files["ca"], "--host-cert-file", files["cert"], "--host-key-file", files["key"])
			framework.Must(t, node.StartNodeProcess())
			t.Cleanup(func() {
				if err := node.NodeProcess.Kill(); err != nil {
					t.Error(err)
				}
				_ = env.Cluster.Client().CoreV1().Nodes().Delete(context.Background(), node.NodeName, metav1.DeleteOptions{})
				if t.Failed() {
					framework.Diagnosef(t, "log of tombolo node: %s\n%s", node.NodeProcess.LogFile(), node.NodeProcess.LogTail(10))
				}
			})
			poll.Eventually(t, framework.Timeout, "a line in the node's log that says why: "+tc.message, func() error {
				data, err := os.ReadFile(node.NodeProcess.LogFile())
				if err == nil && !strings.Contains(string(data), tc.message) {
					return poll.ErrNotYet
				}
				return err
			})
			requireNotReady(t, node)
		})
	}
}

// requireNotReady fails the test unless the API server confirms that the Node is absent or not Ready.
func requireNotReady(t *testing.T, node *framework.Node) {
	t.Helper()
	object, err := node.Env.Cluster.Client().CoreV1().Nodes().Get(t.Context(), node.NodeName, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return
	}
	framework.Must(t, err)
	for _, c := range object.Status.Conditions {
		if c.Type == v1.NodeReady && c.Status == v1.ConditionTrue {
			t.Errorf("the node is Ready: %+v", c)
		}
	}
}

func certificatePEM(c tls.Certificate) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Certificate[0]})
}

func keyPEM(t *testing.T, c tls.Certificate) []byte {
	t.Helper()
	der, err := x509.MarshalPKCS8PrivateKey(c.PrivateKey)
	framework.Must(t, err)
	return pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})
}
