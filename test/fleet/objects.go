// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strconv"

	authenticationv1 "k8s.io/api/authentication/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/test/chart"
	"github.com/tombolo-dev/tombolo/test/repo"
)

const (
	// Name is the name of the pool, and the prefix of its Nodes.
	Name = "burst"
	// Account is the user name of the pool's ServiceAccount.
	Account = "system:serviceaccount:" + namespace + ":" + stateName

	namespace   = "tombolo"
	releaseName = "tombolo"
	// stateName is the chart's name for the pool's Secret and ServiceAccount, and the prefix of its Leases.
	stateName = releaseName + "-" + Name
)

// NodeName is the name of a slot's Node.
func NodeName(slot int) string { return fmt.Sprintf("%s-%d", Name, slot) }

// chartKinds are the kinds that a Pool takes from the chart. Its pods are processes behind a Balancer, so it needs no workloads or Services,
// and the tests choose their own taints, which the admission policies would deny.
var chartKinds = []string{"ServiceAccount", "Secret", "ConfigMap", "Lease", "Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding"}

func (p *Pool) createObjects(ctx context.Context) error {
	manifests, err := p.renderObjects(ctx)
	if err != nil {
		return err
	}
	if _, err := p.cluster.Kubectl(ctx, "create", "namespace", namespace); err != nil {
		return err
	}
	create := p.cluster.KubectlCommand(ctx, "create", "--validate=false", "--filename=-")
	create.Stdin = manifests
	if out, err := create.CombinedOutput(); err != nil {
		return fmt.Errorf("kubectl create: %w: %s", err, out)
	}
	return p.writeKubeconfig(ctx)
}

// renderObjects returns the pool's state and RBAC objects as a stream of JSON, as the chart renders them with the minimal profile.
func (p *Pool) renderObjects(ctx context.Context) (io.Reader, error) {
	release := chart.Release{
		Chart:        repo.Path("charts", "tombolo"),
		Name:         releaseName,
		Namespace:    namespace,
		Set:          []string{"profile=minimal", "pools[0].name=" + Name, "pools[0].size=" + strconv.Itoa(p.options.Size)},
		WithoutTests: true,
	}
	if p.options.EditChart != nil {
		p.options.EditChart(&release)
	}
	rendered, err := chart.Template(ctx, release)
	if err != nil {
		return nil, err
	}
	objects, err := chart.Objects(rendered)
	if err != nil {
		return nil, err
	}
	var manifests bytes.Buffer
	for _, object := range objects {
		if !slices.Contains(chartKinds, object.GetKind()) {
			continue
		}
		if err := json.NewEncoder(&manifests).Encode(object); err != nil {
			return nil, err
		}
	}
	return &manifests, nil
}

// kubeconfig is the file with the credentials of the pool's ServiceAccount.
func (p *Pool) kubeconfig() string {
	return filepath.Join(p.cluster.StateDir(), stateName+".kubeconfig")
}

func (p *Pool) writeKubeconfig(ctx context.Context) error {
	const day = 24 * 60 * 60
	request := &authenticationv1.TokenRequest{Spec: authenticationv1.TokenRequestSpec{ExpirationSeconds: ptr.To[int64](day)}}
	token, err := p.cluster.Client().CoreV1().ServiceAccounts(namespace).CreateToken(ctx, stateName, request, metav1.CreateOptions{})
	if err != nil {
		return err
	}
	return clientcmd.WriteToFile(clientcmdapi.Config{
		Clusters:       map[string]*clientcmdapi.Cluster{Name: {Server: p.cluster.Server(), CertificateAuthority: p.cluster.CAFile()}},
		AuthInfos:      map[string]*clientcmdapi.AuthInfo{Name: {Token: token.Status.Token}},
		Contexts:       map[string]*clientcmdapi.Context{Name: {Cluster: Name, AuthInfo: Name}},
		CurrentContext: Name,
	}, p.kubeconfig())
}
