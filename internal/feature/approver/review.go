// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package approver

import (
	"crypto/x509"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apiserver/pkg/authentication/user"
)

// userPrefix is the prefix of a node's Kubernetes user name.
const userPrefix = "system:node:"

var (
	oidSubjectAltName = asn1.ObjectIdentifier{2, 5, 29, 17}
	servingUsages     = []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageKeyEncipherment, certificatesv1.UsageServerAuth}
)

// Policy states which CSRs are approved.
type Policy struct {
	// Signer is the only signer whose CSRs are approved.
	Signer string
	// Namespace holds the node pods.
	Namespace string
	// Accounts maps each node name to the service account of its node pod.
	Accounts map[string]string
	// Pools maps each pool name to its StatefulSet, whose service account has the same name. The node POOL-N runs in the pod
	// STATEFULSET-N. The policy needs no pool size, because a slot that does not exist has no pod.
	Pools map[string]string
}

// slotName matches the name of a pool's node, and captures the pool and the slot.
var slotName = regexp.MustCompile(`^(.+)-(0|[1-9][0-9]*)$`)

// nodePod identifies the pod of a node.
type nodePod struct {
	account string
	// name is empty if every pod of the account is the node's.
	name string
}

// podOf returns the pod of a node, and whether the policy lists that node.
func (p *Policy) podOf(node string) (pod nodePod, listed bool) {
	if account, ok := p.Accounts[node]; ok {
		return nodePod{account: account}, true
	}
	if match := slotName.FindStringSubmatch(node); match != nil {
		if set, ok := p.Pools[match[1]]; ok {
			return nodePod{account: set, name: set + "-" + match[2]}, true
		}
	}
	return nodePod{}, false
}

// ValidateNodeName returns an error if name is not a node name, or if a certificate for it would be valid for the API server or
// for a Service.
func ValidateNodeName(name string) error {
	if why := validation.IsDNS1123Subdomain(name); len(why) > 0 {
		return errors.New(strings.Join(why, "; "))
	}
	labels := strings.Split(name, ".")
	if name == "kubernetes" || name == "kubernetes.default" || name == "localhost" || len(labels) > 2 && slices.Contains(labels[2:], "svc") {
		return errors.New("the name also belongs to the API server or a Service: rename the node")
	}
	return nil
}

// pendingNode returns the name of the node that submitted csr, if csr awaits a decision and the policy covers it.
func (p *Policy) pendingNode(csr *certificatesv1.CertificateSigningRequest) (node string, ok bool) {
	node, isNode := strings.CutPrefix(csr.Spec.Username, userPrefix)
	_, listed := p.podOf(node)
	decided := slices.ContainsFunc(csr.Status.Conditions, func(c certificatesv1.CertificateSigningRequestCondition) bool {
		return c.Type == certificatesv1.CertificateApproved || c.Type == certificatesv1.CertificateDenied || c.Type == certificatesv1.CertificateFailed
	})
	return node, isNode && listed && !decided && csr.Spec.SignerName == p.Signer
}

// review returns nil if csr may be approved, and otherwise the reason. pods are from the policy's namespace.
func (p *Policy) review(csr *certificatesv1.CertificateSigningRequest, pods []v1.Pod) error {
	node, ok := p.pendingNode(csr)
	if !ok || !slices.Contains(csr.Spec.Groups, user.NodesGroup) {
		return errors.New("the CSR is not a pending serving CSR of a listed node")
	}
	foreign := func(usage certificatesv1.KeyUsage) bool { return !slices.Contains(servingUsages, usage) }
	if slices.ContainsFunc(csr.Spec.Usages, foreign) || !slices.Contains(csr.Spec.Usages, certificatesv1.UsageServerAuth) {
		return fmt.Errorf("the usages %q are not those of a serving certificate", csr.Spec.Usages)
	}
	request, err := parse(csr.Spec.Request)
	if err != nil {
		return err
	}
	subject := request.Subject
	if len(subject.Names) != 2 || subject.CommonName != csr.Spec.Username || !slices.Equal(subject.Organization, []string{user.NodesGroup}) {
		return fmt.Errorf("the subject %q is not the node's", subject)
	}
	for _, name := range request.DNSNames {
		if name != node {
			return fmt.Errorf("the DNS name %q is not the node's name", name)
		}
	}
	if len(request.IPAddresses) == 0 {
		return errors.New("the CSR has no IP address")
	}
	pod, _ := p.podOf(node)
	own := p.addresses(pod, pods)
	for _, ip := range request.IPAddresses {
		if !slices.ContainsFunc(own, ip.Equal) {
			return fmt.Errorf("the IP address %s does not belong to a running pod of service account %s/%s that runs this node", ip, p.Namespace, pod.account)
		}
	}
	return nil
}

// parse parses and verifies a PEM-encoded request. It rejects all content other than a subject, DNS names and IP addresses,
// because a third-party signer may copy that content into the certificate.
func parse(text []byte) (*x509.CertificateRequest, error) {
	block, rest := pem.Decode(text)
	if block == nil || block.Type != "CERTIFICATE REQUEST" || strings.TrimSpace(string(rest)) != "" {
		return nil, errors.New("the request is not a single PEM block of type CERTIFICATE REQUEST")
	}
	request, err := x509.ParseCertificateRequest(block.Bytes)
	if err != nil {
		return nil, fmt.Errorf("parsing the request: %w", err)
	}
	if err := request.CheckSignature(); err != nil {
		return nil, fmt.Errorf("verifying the request's signature: %w", err)
	}
	for _, extension := range request.Extensions {
		if !extension.Id.Equal(oidSubjectAltName) {
			return nil, fmt.Errorf("the request has the extension %s", extension.Id)
		}
		var names []asn1.RawValue
		if _, err := asn1.Unmarshal(extension.Value, &names); err != nil || len(names) != len(request.DNSNames)+len(request.IPAddresses) {
			return nil, errors.New("the request has a subject alternative name that is neither a DNS name nor an IP address")
		}
	}
	return request, nil
}

// addresses returns the IP addresses of a node's pod. It ignores pods whose status a listed node can write, mirror pods, which any
// node can create, and pods whose address belongs to a machine or may have been reassigned.
func (p *Policy) addresses(own nodePod, pods []v1.Pod) (ips []net.IP) {
	for i := range pods {
		pod := &pods[i]
		_, onListedNode := p.podOf(pod.Spec.NodeName)
		_, mirror := pod.Annotations[v1.MirrorPodAnnotationKey]
		if pod.Spec.ServiceAccountName != own.account || own.name != "" && pod.Name != own.name || onListedNode || mirror || pod.Spec.HostNetwork ||
			pod.Status.Phase != v1.PodRunning || pod.DeletionTimestamp != nil {
			continue
		}
		for _, ip := range pod.Status.PodIPs {
			ips = append(ips, net.ParseIP(ip.IP))
		}
	}
	return ips
}
