// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509/pkix"
	"fmt"
	"net"
	"strings"
	"testing"

	certificatesv1 "k8s.io/api/certificates/v1"
	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	certutil "k8s.io/client-go/util/cert"

	"github.com/tombolo-dev/tombolo/provider/check"
	"github.com/tombolo-dev/tombolo/provider/identity"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestDeletedNodeReturnsWithItsMetadata runs against the NodeRestriction admission plugin, which forbids one of the labels.
func TestDeletedNodeReturnsWithItsMetadata(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	e := require(t)
	s := e.newSite("phoenix")
	s.nodeArgs = []string{"--node-labels=example.com/kind=edge"}
	s.startFor(t)
	k := on(t, s)
	nodes := k.client().CoreV1().Nodes()
	first, err := nodes.Get(t.Context(), s.name, metav1.GetOptions{})
	must(t, err)
	if first.Spec.ProviderID != "tombolo://phoenix" || first.Labels["node.kubernetes.io/exclude-disruption"] == "" {
		t.Errorf("the new Node has the provider ID %q and the labels %v", first.Spec.ProviderID, first.Labels)
	}
	c := runCheck(t, e.cluster.Command, e.binary, s.nodeCommand[1:]...)
	c.fine("platform")
	c.found("topology", check.Warning, "Topology Aware Routing", v1.LabelTopologyZone)

	k.kubectl("label", "--overwrite", "node", s.name, "example.com/duty=x", "example.com/kind=core", "node-role.kubernetes.io/edge=true")
	k.kubectl("annotate", "node", s.name, "example.com/owner=coast")
	k.kubectl("delete", "node", s.name)
	var node *v1.Node
	eventually(t, usual, "the Node's return", func() (err error) {
		if node, err = nodes.Get(t.Context(), s.name, metav1.GetOptions{}); err != nil {
			return err
		}
		events := k.kubectl("get", "events", "-n", v1.NamespaceDefault, "--field-selector", "reason=MetadataNotRestored,involvedObject.name="+s.name)
		if !strings.Contains(events, "node-role.kubernetes.io/edge") {
			return errNotYet
		}
		return nil
	})
	if node.UID == first.UID || node.Spec.ProviderID != first.Spec.ProviderID || node.Annotations["example.com/owner"] != "coast" ||
		node.Labels["example.com/duty"] != "x" || node.Labels["example.com/kind"] != "core" {
		t.Errorf("the Node returned as %+v with %+v", node.ObjectMeta, node.Spec)
	}
}

// TestApprover installs the chart with the approver. The testbed's API server verifies kubelet certificates.
func TestApprover(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	e := require(t)
	from, to := e.ownSite(t, "pier"), e.newSite("lighter")
	must(t, e.importImage(t, from))
	to.closeAfter(t)
	must(t, to.startMachine(t.Context()))
	k, r := on(t, to), newRelease(t, from, to)
	r.Set = []string{"platform=k3s", "identity.servingCertificate=null", "identity.approver.enabled=true"}
	r.helm("install", append(r.Args(), "--wait", "--timeout", helmTimeout)...)
	t.Cleanup(func() {
		_, _ = e.cluster.Kubectl(context.WithoutCancel(t.Context()), "delete", "deployments", "--all", "-n", r.Namespace, "--cascade=foreground", "--timeout=1m")
	})
	pod := k.awaitPodReady(k.create(k.pod("guest", "echo running; exec sleep 1d", everywhere, grace(0))))
	eventually(t, usual, "a log without manual approval", func() error {
		if out, err := k.tryKubectl(nil, "logs", pod.Name); out != "running\n" {
			return fmt.Errorf("the log is %q (%w)", out, err)
		}
		return nil
	})

	node, err := k.client().CoreV1().Nodes().Get(t.Context(), to.name, metav1.GetOptions{})
	must(t, err)
	own, server := net.ParseIP(node.Status.Addresses[0].Address), net.IP(e.cluster.Address().AsSlice())
	asNode := kubernetes.NewForConfigOrDie(identity.Impersonate(e.cluster.RESTConfig(), to.name))
	// A node can list any address in its own Node, which the approver must not trust.
	_, err = asNode.CoreV1().Nodes().Patch(t.Context(), to.name, types.StrategicMergePatchType,
		fmt.Appendf(nil, `{"status":{"addresses":[{"type":"ExternalIP","address":%q}]}}`, server), metav1.PatchOptions{}, "status")
	must(t, err)
	foreign := submitServingCSR(t, e, from.name, from.name, own)
	pending := map[string]string{
		submitServingCSR(t, e, to.name, to.name, own, server):          "the IP address " + server.String(),
		submitServingCSR(t, e, to.name, "kubernetes.default.svc", own): "the DNS name",
	}
	valid := submitServingCSR(t, e, to.name, to.name, own)
	csrs := k.client().CertificatesV1().CertificateSigningRequests()
	eventually(t, usual, "a certificate for the valid CSR", func() error {
		if csr, err := csrs.Get(t.Context(), valid, metav1.GetOptions{}); err != nil || len(csr.Status.Certificate) == 0 {
			return errNotYet
		}
		return nil
	})
	for _, reason := range pending {
		eventually(t, usual, "the approver's reason: "+reason, func() error {
			log, err := e.cluster.Kubectl(t.Context(), "logs", "-n", r.Namespace, "deployment/"+r.Name+"-tombolo--approver")
			if err != nil || !strings.Contains(log, reason) {
				return fmt.Errorf("the log is %q (%w)", log, err)
			}
			return nil
		})
	}
	pending[foreign] = "another release's node"
	account := e.cluster.RESTConfig()
	account.Impersonate = rest.ImpersonationConfig{UserName: fmt.Sprintf("system:serviceaccount:%s:%s-tombolo-%s", r.Namespace, r.Name, to.name)}
	for name, why := range pending {
		csr, err := csrs.Get(t.Context(), name, metav1.GetOptions{})
		must(t, err)
		if len(csr.Status.Conditions) > 0 {
			t.Errorf("the CSR with %s is %v", why, csr.Status.Conditions)
		}
		csr.Status.Conditions = []certificatesv1.CertificateSigningRequestCondition{{Type: certificatesv1.CertificateApproved, Status: v1.ConditionTrue}}
		for _, client := range []kubernetes.Interface{asNode, kubernetes.NewForConfigOrDie(account)} {
			if _, err := client.CertificatesV1().CertificateSigningRequests().UpdateApproval(t.Context(), name, csr, metav1.UpdateOptions{}); !apierrors.IsForbidden(err) {
				t.Errorf("the node's own approval: got %v, want Forbidden", err)
			}
		}
	}
	k.remove(pod)
	k.awaitGone(pod, usual)
}

// submitServingCSR submits a serving CSR as node and returns its name.
func submitServingCSR(t *testing.T, e *environment, node, dnsName string, ips ...net.IP) string {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	request, err := certutil.MakeCSR(key, &pkix.Name{CommonName: "system:node:" + node, Organization: []string{"system:nodes"}}, []string{dnsName}, ips)
	must(t, err)
	client := kubernetes.NewForConfigOrDie(identity.Impersonate(e.cluster.RESTConfig(), node))
	csr, err := client.CertificatesV1().CertificateSigningRequests().Create(t.Context(), &certificatesv1.CertificateSigningRequest{
		ObjectMeta: metav1.ObjectMeta{GenerateName: "approver-test-"},
		Spec: certificatesv1.CertificateSigningRequestSpec{
			Request: request, SignerName: certificatesv1.KubeletServingSignerName,
			Usages: []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageServerAuth},
		},
	}, metav1.CreateOptions{})
	must(t, err)
	return csr.Name
}
