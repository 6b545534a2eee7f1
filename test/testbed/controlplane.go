// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testbed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Users of the control plane that have no built-in name.
const (
	kubeletClientUser = "kube-apiserver-kubelet-client"
	frontProxyUser    = "front-proxy-client"
)

// readyTimeout is how long a component may take to become ready. The API server takes 4 s on an idle machine, and more than a minute
// while parallel tests load 2 CPUs.
const readyTimeout = 3 * time.Minute

// controlPlane are the names of its processes in the order in which they have to be stopped.
func controlPlane() []string {
	return []string{"kube-scheduler", "kube-controller-manager", "kube-apiserver", "etcd"}
}

// saveCPU applies Options.SaveCPU to the command of a Go program. With one thread, an idle program spends less time in its scheduler.
func (o Options) saveCPU(cmd *exec.Cmd) *exec.Cmd {
	if o.SaveCPU {
		cmd.Env = append(cmd.Env, "GOGC=400", "GOMEMLIMIT=2GiB", "GOMAXPROCS=1")
	}
	return cmd
}

// runControlPlane starts a component of the control plane.
func (c *Cluster) runControlPlane(ctx context.Context, name string, args ...string) (*Process, error) {
	p, err := c.Run(name, c.opts.saveCPU(c.Command(context.WithoutCancel(ctx), name, args...)))
	if err != nil || !c.opts.SaveCPU && c.opts.ControlPlaneWeight == 0 {
		return p, err
	}
	if err := addToControlPlaneCgroup(c.id, p.PID(), cmp.Or(c.opts.ControlPlaneWeight, testWeight)); err != nil {
		return nil, p.failure(fmt.Sprintf("did not start (%v)", err))
	}
	return p, nil
}

func (c *Cluster) startControlPlane(ctx context.Context) error {
	var err error
	if c.etcdURL, err = c.startEtcd(ctx); err != nil {
		return err
	}
	if err := c.StartAPIServer(ctx); err != nil {
		return err
	}
	if err := c.StartManagers(); err != nil {
		return err
	}
	if err := c.bindKubeletClient(ctx); err != nil {
		return err
	}
	return c.awaitDefaultServiceAccount(ctx)
}

func (c *Cluster) startEtcd(ctx context.Context) (url string, err error) {
	clientPort, err := freePort()
	if err != nil {
		return "", err
	}
	peerPort, err := freePort()
	if err != nil {
		return "", err
	}
	url = fmt.Sprintf("http://127.0.0.1:%d", clientPort)
	peerURL := fmt.Sprintf("http://127.0.0.1:%d", peerPort)
	p, err := c.runControlPlane(ctx, "etcd",
		"--name=testbed",
		"--data-dir="+filepath.Join(c.StateDir(), "etcd"),
		"--listen-client-urls="+url, "--advertise-client-urls="+url,
		"--listen-peer-urls="+peerURL, "--initial-advertise-peer-urls="+peerURL, "--initial-cluster=testbed="+peerURL,
		// The data need not survive a crash of the machine.
		"--unsafe-no-fsync",
		// Write-heavy tests reach the default quota before compaction.
		"--quota-backend-bytes=8589934592",
	)
	if err != nil {
		return "", err
	}
	return url, c.awaitHTTP(ctx, p, http.DefaultClient, url+"/health") // etcd 3.4 has no /readyz
}

// StartAPIServer starts kube-apiserver and returns when it is ready. [Start] calls it; call it again only after KillAPIServer.
func (c *Cluster) StartAPIServer(ctx context.Context) error {
	serving, kubeletClient, account := c.pair("kube-apiserver"), c.pair("kubelet-client"), c.pair("service-account")
	frontProxy := c.pair("front-proxy")
	_, port, err := net.SplitHostPort(strings.TrimPrefix(c.Server(), "https://"))
	if err != nil {
		return fmt.Errorf("starting kube-apiserver: %w", err)
	}
	address := c.serverAddress().String()
	flags := []string{
		"--etcd-servers=" + c.etcdURL,
		// It listens only on the bridge, so that this machine and its hosts reach it, but other networks do not.
		"--bind-address=" + address, "--advertise-address=" + address, "--secure-port=" + port,
		"--tls-cert-file=" + serving.cert, "--tls-private-key-file=" + serving.key, "--cert-dir=" + filepath.Join(c.StateDir(), "pki"),
		"--client-ca-file=" + c.CAFile(),
		"--authorization-mode=Node,RBAC", "--enable-admission-plugins=NodeRestriction",
		"--enable-bootstrap-token-auth", "--allow-privileged=true",
		"--service-cluster-ip-range=" + Join(c.serviceCIDRs()),
		"--service-account-issuer=https://kubernetes.default.svc.cluster.local",
		"--service-account-key-file=" + account.cert, "--service-account-signing-key-file=" + account.key,
		"--kubelet-client-certificate=" + kubeletClient.cert, "--kubelet-client-key=" + kubeletClient.key,
		"--kubelet-certificate-authority=" + c.CAFile(), "--kubelet-preferred-address-types=InternalIP,ExternalIP,Hostname",
		"--requestheader-client-ca-file=" + c.pair("front-proxy-ca").cert, "--requestheader-allowed-names=" + frontProxyUser,
		"--requestheader-username-headers=X-Remote-User", "--requestheader-group-headers=X-Remote-Group",
		"--requestheader-extra-headers-prefix=X-Remote-Extra-",
		"--proxy-client-cert-file=" + frontProxy.cert, "--proxy-client-key-file=" + frontProxy.key,
	}
	etcdVersion, err := output(c.Command(ctx, "etcd", "--version"))
	if err != nil {
		return err
	}
	// WatchList needs progress notifications that the prebuilt etcd lacks. Every watch without a resource version would fail.
	if strings.Contains(etcdVersion, "etcd Version: 3.4.") {
		flags = append(flags, "--feature-gates=WatchList=false")
	}
	flags = slices.Concat(flags, c.FeatureGateFlags(), c.opts.APIServerFlags)
	p, err := c.runControlPlane(ctx, "kube-apiserver", flags...)
	if err != nil {
		return err
	}
	client, err := c.httpClient()
	if err != nil {
		return err
	}
	return c.awaitHTTP(ctx, p, client, c.Server()+"/readyz")
}

// KillAPIServer sends SIGKILL to kube-apiserver and waits for it to exit.
func (c *Cluster) KillAPIServer() error {
	p, err := c.store.runningProcess("kube-apiserver")
	if err != nil {
		return err
	}
	return errors.Join(p.kill(), c.store.removeProcess(p))
}

// ReplaceSigningKey restarts kube-apiserver with a new key for service account tokens, which invalidates all existing tokens.
func (c *Cluster) ReplaceSigningKey(ctx context.Context) error {
	if err := errors.Join(c.KillAPIServer(), c.createSigningKey()); err != nil {
		return err
	}
	return c.StartAPIServer(ctx)
}

// EtcdURL is the client URL of etcd, for a Cluster that Start has returned.
func (c *Cluster) EtcdURL() string { return c.etcdURL }

// APIServerPID is the process ID of kube-apiserver.
func (c *Cluster) APIServerPID() (int, error) { return c.PID("kube-apiserver") }

// PID is the ID of the running process whose log is <LogDir>/<name>.log.
func (c *Cluster) PID(name string) (int, error) {
	p, err := c.store.runningProcess(name)
	return p.PID, err
}

// FeatureGateFlags returns the flags that set the testbed's feature gates on a Kubernetes component. It is empty if there are none.
func (c *Cluster) FeatureGateFlags() []string {
	if len(c.opts.FeatureGates) == 0 {
		return nil
	}
	return []string{"--feature-gates=" + strings.Join(c.opts.FeatureGates, "=true,") + "=true"}
}

// StartManagers starts the controller manager and the scheduler, unless they run. Neither serves an endpoint, so their effects show that
// they work.
func (c *Cluster) StartManagers() error {
	ca := c.pair("ca")
	arguments := map[string][]string{
		"kube-controller-manager": append([]string{
			"--use-service-account-credentials",
			"--root-ca-file=" + ca.cert, "--service-account-private-key-file=" + c.pair("service-account").key,
			"--cluster-signing-cert-file=" + ca.cert, "--cluster-signing-key-file=" + ca.key,
		}, c.opts.ControllerManagerFlags...),
		"kube-scheduler": nil,
	}
	for name, args := range arguments {
		if _, err := c.store.runningProcess(name); err == nil {
			continue
		}
		kubeconfig, err := c.UserKubeconfig("system:" + name)
		if err != nil {
			return err
		}
		args = append(args, "--kubeconfig="+kubeconfig, "--leader-elect=false", "--secure-port=0")
		args = append(args, c.FeatureGateFlags()...)
		if _, err := c.runControlPlane(context.Background(), name, args...); err != nil {
			return err
		}
	}
	return nil
}

// bindKubeletClient authorizes the API server's kubelet client for kubectl logs, exec and similar requests.
func (c *Cluster) bindKubeletClient(ctx context.Context) error {
	_, err := c.Client().RbacV1().ClusterRoleBindings().Create(ctx, &rbacv1.ClusterRoleBinding{
		Name:     "tombolo-testbed:kubelet-client",
		RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "system:kubelet-api-admin"},
		Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: kubeletClientUser}},
	}, metav1.CreateOptions{})
	if err != nil && !apierrors.IsAlreadyExists(err) {
		return fmt.Errorf("letting the API server call kubelets: %w", err)
	}
	return nil
}

// awaitDefaultServiceAccount waits for the controller manager's first visible work, without which no pod can be created.
func (c *Cluster) awaitDefaultServiceAccount(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	var err error
	if poll(ctx, func() bool {
		_, err = c.Client().CoreV1().ServiceAccounts(metav1.NamespaceDefault).Get(ctx, "default", metav1.GetOptions{})
		return err == nil
	}) != nil {
		log := filepath.Join(c.LogDir(), "kube-controller-manager.log")
		return fmt.Errorf("kube-controller-manager did not create the default service account in %s (%w), log: %s, last lines:\n%s",
			readyTimeout, err, log, tail(log, 15))
	}
	return nil
}

// awaitHTTP waits until url returns 200 or the process exits.
func (c *Cluster) awaitHTTP(ctx context.Context, p *Process, client *http.Client, url string) error {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	var last error
	err := poll(ctx, func() bool {
		last = checkHTTP(ctx, client, url)
		return last == nil || !p.record.alive()
	})
	switch {
	case err == nil && last == nil:
		return nil
	case err == nil:
		<-p.Done()
		return p.failure(fmt.Sprintf("exited before it was ready (%v)", p.Err()))
	default:
		return p.failure(fmt.Sprintf("did not become ready in %s (%s: %v)", readyTimeout, url, last))
	}
}

// checkHTTP returns nil if the URL returns 200.
func checkHTTP(ctx context.Context, client *http.Client, url string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return errors.New(response.Status)
	}
	return nil
}

// Ports are chosen below the kernel's ephemeral range, where an outgoing connection could take a port before it is bound. They are
// also below the NodePorts, which a node process listens on beside its own ports.
const (
	firstPort = 12000
	lastPort  = 30000
)

// portsTaken counts the allocated ports, so that no two callers get the same one. Each process starts at a different offset.
var portsTaken = func() *atomic.Uint32 {
	var n atomic.Uint32
	n.Store(rand.Uint32N(lastPort - firstPort)) //nolint:gosec // it protects nothing
	return &n
}()

// freePort returns a TCP port on which nothing listens at any address.
func freePort() (int, error) {
	var err error
	for range lastPort - firstPort {
		port := firstPort + int(portsTaken.Add(1)%(lastPort-firstPort))
		var l net.Listener
		if l, err = (&net.ListenConfig{}).Listen(context.Background(), "tcp", fmt.Sprintf(":%d", port)); err == nil {
			return port, l.Close()
		}
	}
	return 0, fmt.Errorf("looking for a free port: %w", err)
}
