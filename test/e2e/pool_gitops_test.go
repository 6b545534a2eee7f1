// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	poolstore "github.com/tombolo-dev/tombolo/internal/feature/pool/store"
	"github.com/tombolo-dev/tombolo/internal/feature/upgrade"
	"github.com/tombolo-dev/tombolo/test/chart"
	"github.com/tombolo-dev/tombolo/test/fleet"
	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/registry"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	gitOpsPoolName   = "drift"
	gitOpsPoolValues = `pools:
  - name: %s
    size: 3
    endpoint: %s
    service: {type: ClusterIP}
    autoscale:
      max: 1
      idleTime: 10s
      scaleUpDelay: 1s
      resources: {cpu: 1, memory: 1Gi}
      driver:
        image: %s
        env: [{name: CLOUD, value: %q}]
        script: %q
hostUpgrades: {maxParallel: 0, soakTime: 1s}
images: {viaCluster: ["http://%s"], existingSecret: logins}
`
)

var leaseManifest = regexp.MustCompile(`(?m)^kind: Lease$`)

// gitOpsPool is a pool that is applied as Argo CD applies it: from helm template, without the Leases.
type gitOpsPool struct {
	*helmPool
	cloud *hostCloud
	// registry is in images.viaCluster, and requires the password.
	registry *registry.Registry
	password string
	// manifests is the file that was applied last.
	manifests string
}

// TestPoolWithoutHelmOrLeases follows docs/gitops.md. It also applies the hooks, as a user who forgets
// --no-hooks does.
func TestPoolWithoutHelmOrLeases(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	from := require(t).ownSite(t, "jetty")
	p, k := newGitOpsPool(t, from), on(t, from)
	const scaledNode, joinedNode = gitOpsPoolName + "-0", gitOpsPoolName + "-1"

	t.Log("A pending pod gets a machine, and the uninstall hook does nothing.")
	p.apply()
	p.apply()
	p.kubectl("rollout", "status", "statefulset/"+p.object, "--timeout", helmTimeout)
	pod := pinnedPod(k, "burst", scaledNode)
	pod.Spec.NodeSelector = map[string]string{poolstore.LabelPool: gitOpsPoolName}
	pod = k.create(pod)
	hook := "job/" + p.Name + "-tombolo--uninstall"
	p.kubectl("wait", "--for=condition=Complete", hook, "--timeout", helmTimeout)
	if log := p.kubectl("logs", hook); !strings.Contains(log, "No machine is deleted") {
		t.Errorf("the uninstall hook has run: %s", log)
	}
	k.kubectl("wait", "--for=condition=Ready", "pod/"+pod.Name, "--timeout", helmTimeout)
	onMachine := &tester{T: t, site: p.cloud.settledMachine(p.cloud.names()[0]).site, namespace: k.namespace}
	held := onMachine.hold(pod)
	p.requireOnlyOwnLeasesCreatable()

	t.Log("A host joins.")
	p.token = fleet.PrintedToken.FindString(p.inPod("token", "create", "--endpoint", p.endpoint.listenAddress()))
	host := p.boot("vm-drift")
	allowUpgrades(t, host, "--registry-config-dir", filepath.Join(host.host.Dir(), "registries"))
	must(t, p.join(host))
	awaitUpgradeState(k, joinedNode, upgrade.Waiting, "paused")

	t.Log("The host pulls through the cluster and keeps its slot, while a clone of it connects and leaves.")
	clone := p.startClone(host, joinedNode)
	onHost := &tester{T: t, site: host, namespace: k.namespace}
	private := onHost.hold(p.runPrivateImage(k, joinedNode))
	if len(private.running) != 1 {
		t.Errorf("the original runs the containers %v, want one", private.running)
	}
	p.leaveOnClone(clone, joinedNode, p.object+"-1")
	onHost.requireUnchanged(private)
	k.remove(private.pod)

	t.Log("The host is upgraded once the values allow it.")
	p.apply("hostUpgrades.maxParallel=1", "pools[0].size=2")
	awaitHostVersion(k, imageVersion, joinedNode)

	t.Log("The Lease that the shrink has left is no slot, and the processes' state is no drift.")
	p.kubectl("get", "lease", p.object+"-2")
	p.awaitBothSlotsClaimed()
	p.withManifests("diff")

	t.Log("Deleted Leases return with their claims.")
	p.kubectl("delete", "lease", p.object+"-0", p.object+"-1", p.object+"-autoscaler")
	p.awaitBothSlotsClaimed()
	p.kubectl("wait", "--for=create", "lease/"+p.object+"-autoscaler", "--timeout", helmTimeout)
	onMachine.requireUnchanged(held)
	pools, err := poolstore.Find(t.Context(), k.client(), p.Namespace)
	if err != nil || len(pools) != 1 || pools[0].Name != gitOpsPoolName {
		t.Errorf("the kubectl plugin finds the pools %v: %v", pools, err)
	}

	t.Log("The idle machine is deleted.")
	k.remove(pod)
	eventually(t, 2*usual, "the deletion of the machine", func() error {
		if len(p.cloud.names()) > 0 {
			return errNotYet
		}
		return nil
	})
	if created := len(p.cloud.created()); created != 1 {
		t.Errorf("the autoscaler has created %d machines, want 1", created)
	}

	t.Log("Helm adopts the Leases, and can change their labels and annotations.")
	p.handOverToHelm()
}

func newGitOpsPool(t *testing.T, from *site) *gitOpsPool {
	t.Helper()
	e := from.env
	must(t, e.importImage(t, from))
	endpoint := e.newSite(gitOpsPoolName)
	var err error
	endpoint.listen, err = e.cluster.FreePort()
	must(t, err)
	cloud := startHostCloud(t, endpoint, 1)
	password := rand.Text()
	private, err := registry.Run(t.Context(), e.cluster, password)
	must(t, err)
	r := releaseOf(t, from, gitOpsPoolName,
		fmt.Sprintf(gitOpsPoolValues, gitOpsPoolName, endpoint.listenAddress(), images.Busybox, cloud.url, fleet.CloudDriver, private.Address))
	r.balance(endpoint)
	t.Cleanup(func() {
		_, _ = e.cluster.Kubectl(context.WithoutCancel(t.Context()), "delete", "nodes", "-l", poolstore.LabelPool+"="+gitOpsPoolName)
	})
	return &gitOpsPool{
		helmPool:  &helmPool{release: r, endpoint: endpoint, object: r.Name + "-tombolo-" + gitOpsPoolName},
		cloud:     cloud,
		registry:  private,
		password:  password,
		manifests: filepath.Join(t.TempDir(), "manifests.yaml"),
	}
}

// apply renders the chart with these settings, and applies everything but the Leases.
func (p *gitOpsPool) apply(set ...string) {
	p.Helper()
	const separator = "\n---\n"
	r := p.Release
	r.Set = set
	rendered, err := chart.Template(p.Context(), r)
	must(p.T, err)
	kept := slices.DeleteFunc(strings.Split(rendered, separator), leaseManifest.MatchString)
	must(p.T, os.WriteFile(p.manifests, []byte(strings.Join(kept, separator)), 0o600))
	p.withManifests("apply")
}

// withManifests runs kubectl on the manifests, which name their own namespaces.
func (p *gitOpsPool) withManifests(args ...string) {
	p.Helper()
	if out, err := p.env.cluster.Kubectl(p.Context(), append(args, "--filename", p.manifests)...); err != nil {
		p.Errorf("%v\n%s", err, out)
	}
}

// runPrivateImage creates a pod without a pull secret, whose pull fails until the release's Secret exists.
func (p *gitOpsPool) runPrivateImage(k *tester, node string) *v1.Pod {
	p.Helper()
	archive, err := p.env.cluster.ImageArchive(p.Context())
	must(p.T, err)
	must(p.T, p.registry.Push(p.Context(), archive, images.Busybox, "team/app:1"))
	pod := pinnedPod(k, "private", node)
	pod.Spec.Containers[0].Image, pod.Spec.Containers[0].ImagePullPolicy = p.registry.Address+"/team/app:1", v1.PullAlways
	pod = k.create(pod)
	k.awaitEvent(pod, "Failed", registryRejection)
	p.kubectl("create", "secret", "docker-registry", "logins",
		"--docker-server", p.registry.Address, "--docker-username", registry.User, "--docker-password", p.password)
	return pod
}

func (p *gitOpsPool) awaitBothSlotsClaimed() {
	p.Helper()
	(&statePool{helmPool: p.helmPool}).awaitListed("2 of 2 slots")
}

// requireOnlyOwnLeasesCreatable checks that the pool's account can neither create another Lease nor reset its own by the same request.
func (p *gitOpsPool) requireOnlyOwnLeasesCreatable() {
	p.Helper()
	config := rest.AnonymousClientConfig(p.env.cluster.RESTConfig())
	config.BearerToken = strings.TrimSpace(p.kubectl("create", "token", p.object))
	leases := kubernetes.NewForConfigOrDie(config).CoordinationV1().Leases(p.Namespace)
	other := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Name: p.object + "-3"}}
	_, posting := leases.Create(p.Context(), other, metav1.CreateOptions{})
	_, putting := leases.Update(p.Context(), other, metav1.UpdateOptions{})
	if !apierrors.IsForbidden(posting) || !apierrors.IsForbidden(putting) {
		p.Errorf("creating a Lease beyond the pool's size: POST returns %v, and PUT %v", posting, putting)
	}
	claimed := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Name: p.object + "-0"}}
	if _, err := leases.Update(p.Context(), claimed, metav1.UpdateOptions{}); !apierrors.IsInvalid(err) {
		p.Errorf("creating a Lease that exists: %v", err)
	}
}

// handOverToHelm deletes the applied objects, but keeps most Leases, and installs the chart over them. Helm gets no flag that would
// force an adoption or override a conflict.
func (p *gitOpsPool) handOverToHelm() {
	p.Helper()
	upgrades := p.Name + "-tombolo-host-upgrades"
	uids := func() string {
		return p.kubectl("get", "lease", p.object+"-0", p.object+"-2", upgrades, "-o", "jsonpath={.items[*].metadata.uid}")
	}
	before := uids()
	p.kubectl("delete", "secret/"+p.object, "configmap/"+upgrades, "--cascade=orphan")
	p.withManifests("delete", "--ignore-not-found")
	p.kubectl("wait", "--for=delete", "lease/"+p.object+"-autoscaler", "--timeout", helmTimeout) // with its ConfigMap
	p.helm("install", p.Args()...)
	p.helm("upgrade", append(p.Args(), "--set", `hostUpgrades.maxParallel=2,commonLabels.helm\.sh/chart=next`)...)
	if after := uids(); after != before {
		p.Errorf("Helm has replaced Leases: their UIDs were %s, and are %s", before, after)
	}
	p.helm("uninstall", p.Name, "--namespace", p.Namespace, "--no-hooks")
	eventually(p.T, usual, "a cluster without the release's objects", p.nothingLeft)
}
