// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package vm

import (
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	// repository is the root of the checkout.
	repository = "../.."
	// sudoUser logs in to the machine from the workstation, where the machine's name is sshHost.
	sudoUser = "admin"
	sshHost  = "192.0.2.10"
	// publishTimeout allows for compiling every binary with an empty build cache.
	publishTimeout = 40 * time.Minute
)

// site is what a new user has: a cluster with an ordinary node and a load balancer, an empty registry, a workstation with a checkout,
// and a Debian machine without containerd.
type site struct {
	*edge
	workstation, worker *testbed.Host
	// upstream is the address of the registries.
	upstream netip.Addr
}

func startSite(t *testing.T, arch string) *site {
	t.Helper()
	s := startSiteCluster(t)
	s.boot(Options{NoContainerd: true, CPUs: 1, Arch: arch})
	upstream := s.upstream
	if arch != runtime.GOARCH {
		upstream = s.serveMachineImages()
	}
	s.servePackages(upstream)
	s.provision(upstream)
	return s
}

// startSiteCluster returns a site that has no machine yet.
func startSiteCluster(t *testing.T) *site {
	t.Helper()
	// Like that of kubeadm, the API server does not verify the certificates of kubelets.
	s := &site{edge: startCluster(t, testbed.Options{APIServerFlags: []string{"--kubelet-certificate-authority="}})}
	upstream := s.serveUpstreams()
	worker, err := nodes.StartClusterNetwork(t.Context(), s.cluster)
	must(t, err)
	s.worker, s.upstream = worker.Host, upstream
	s.provideLoadBalancers(worker.Host.Address())
	s.workstation, err = s.cluster.AddHost(t.Context(), "desk", testbed.HostOptions{WithoutContainerd: true, WithoutImages: true, Internet: true})
	must(t, err)
	for _, host := range []*testbed.Host{worker.Host, s.workstation} {
		_, err := host.Exec(t.Context(), "sh", "-c", s.upstreamSetup(upstream))
		must(t, err)
	}
	return s
}

// servePackages serves the machine's apt repository.
func (s *site) servePackages(upstream netip.Addr) {
	s.Helper()
	s.newServer(netip.AddrPortFrom(upstream, 80), http.FileServer(http.Dir(s.machine.AptRepository()))).Start()
}

// provision makes a new machine use the servers at upstream, and adds its user.
func (s *site) provision(upstream netip.Addr) {
	s.Helper()
	s.writeMachineFile("/etc/apt/sources.list", "deb [trusted=yes] http://"+packageServer+"/ ./\n")
	s.runOnMachine(s.upstreamSetup(upstream) + " && echo 127.0.1.1 localhost $(hostname) >> /etc/hosts")
	s.addSudoUser()
}

// step runs a subtest, and stops the test if it fails, because each step builds on the previous one.
func (s *site) step(name string, test func(*site)) {
	s.Helper()
	if !s.Run(name, func(t *testing.T) {
		test(&site{edge: s.forSubtest(t), workstation: s.workstation, worker: s.worker, upstream: s.upstream})
	}) {
		s.FailNow()
	}
}

// provideLoadBalancers gives each Service of type LoadBalancer the address of a node, whose kube-proxy then serves it.
func (s *site) provideLoadBalancers(node netip.Addr) {
	var running sync.WaitGroup
	s.Cleanup(running.Wait)
	running.Go(func() {
		// The next round repeats a failed request.
		wait.UntilWithContext(s.Context(), func(ctx context.Context) {
			list, err := s.cluster.Client().CoreV1().Services(metav1.NamespaceAll).List(ctx, metav1.ListOptions{})
			if err != nil {
				return
			}
			for _, service := range list.Items {
				if service.Spec.Type == v1.ServiceTypeLoadBalancer && len(service.Status.LoadBalancer.Ingress) == 0 {
					service.Status.LoadBalancer.Ingress = []v1.LoadBalancerIngress{{IP: node.String()}}
					_, _ = s.cluster.Client().CoreV1().Services(service.Namespace).UpdateStatus(ctx, &service, metav1.UpdateOptions{})
				}
			}
		}, 2*time.Second)
	})
}

const sshConfig = `Host ` + sshHost + `
  HostName %s
  IdentityFile /etc/ssh/vm_key
  IdentitiesOnly yes
  UserKnownHostsFile /etc/ssh/vm_known_hosts
`

// addSudoUser creates a user as cloud images have one, and lets the workstation's ssh log in as that user.
func (s *site) addSudoUser() {
	s.Helper()
	key, keyPEM, err := newKey()
	must(s.T, err)
	s.runOnMachine("useradd --create-home --shell /bin/bash --password '*' " + sudoUser)
	s.writeMachineFile("/home/"+sudoUser+"/.ssh/authorized_keys", string(ssh.MarshalAuthorizedKey(key.PublicKey())))
	s.writeMachineFile("/etc/sudoers.d/"+sudoUser, sudoUser+" ALL=(ALL) NOPASSWD: ALL\n")
	for name, data := range map[string]string{
		"vm_key":         keyPEM,
		"vm_known_hosts": s.machine.Address().String() + " " + string(ssh.MarshalAuthorizedKey(s.machine.login.host)),
		"ssh_config":     fmt.Sprintf(sshConfig, s.machine.Address()),
	} {
		install := s.workstation.Command(s.Context(), "install", "-D", "-m", "600", "/dev/stdin", "/etc/ssh/"+name)
		install.Stdin = strings.NewReader(data)
		must(s.T, install.Run())
	}
}

// programs is a directory on the workstation's PATH.
func (s *site) programs() string { return filepath.Join(s.workstation.Dir(), "programs") }

// shell returns a shell that runs commands in the workstation's checkout, up to the first that fails.
func (s *site) shell(ctx context.Context, commands string) *exec.Cmd {
	s.Helper()
	dir := s.workstation.Dir()
	checkout, err := filepath.Abs(repository)
	must(s.T, err)
	cmd := s.workstation.Command(ctx, "env", "--chdir="+checkout, "PATH="+s.programs()+":"+s.cluster.Bin()+":"+os.Getenv("PATH"),
		"bash", "-euo", "pipefail", "-c", commands)
	cmd.Env = append(cmd.Env, "KUBECONFIG="+s.cluster.Kubeconfig(), "GOBIN="+s.programs(), "KUBECACHEDIR="+filepath.Join(dir, "kubectl"),
		"HELM_CACHE_HOME="+filepath.Join(dir, "helm"), "HELM_CONFIG_HOME="+filepath.Join(dir, "helm"), "DOCKER_CONFIG="+filepath.Join(dir, "docker"))
	return cmd
}

// tryOnWorkstation runs commands in the workstation's shell, and returns their stdout and stderr.
func (s *site) tryOnWorkstation(commands string) (string, error) {
	s.Helper()
	ctx, cancel := context.WithTimeout(s.Context(), publishTimeout)
	defer cancel()
	begin := time.Now()
	out, err := s.shell(ctx, commands).CombinedOutput()
	s.Logf("$ %s\n%s(%.0f s)", strings.TrimSpace(commands), out, time.Since(begin).Seconds())
	return strings.TrimSpace(string(out)), err
}

// runOnWorkstation is like tryOnWorkstation, and fails the test if a command fails.
func (s *site) runOnWorkstation(commands string) string {
	s.Helper()
	out, err := s.tryOnWorkstation(commands)
	must(s.T, err)
	return out
}
