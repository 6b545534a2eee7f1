// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kind

import (
	"context"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tombolo-dev/tombolo/test/repo"
)

// TestDemoOnKind runs the demo twice in a row, with Helm 4 and with Helm 3, and checks that demo-kind-down leaves nothing. On a private
// engine, the second run has a proxy and a nearly full disk, and must survive a restart of Docker.
func TestDemoOnKind(t *testing.T) {
	var u user
	var proxy []string
	var private *privateEngine
	switch mode := os.Getenv("TOMBOLO_E2E_KIND"); mode {
	case "docker", "podman":
		private = startEngine(t, mode)
		u = newUser(t, mode).with("KIND_CONFIG=" + buildNodeImage(t, mode))
		// No server listens here, so the join line and the link must bypass the proxy. The mirror uses plain HTTP.
		proxy = []string{"HTTPS_PROXY=http://user:" + proxyPassword + "@" + ownAddress + ":3128"}
	case "official":
		u = newUser(t, "docker")
	case "":
		t.Skip("an end-to-end test: run make e2e-kind")
	default:
		t.Fatalf("ENGINE must be docker or podman, not %q", mode)
	}
	u.run(t, "make demo-kind-down") // succeeds without a demo too
	before := u.run(t, inventory)
	defer func() {
		if t.Failed() {
			u.run(t, diagnostics)
		}
		u.run(t, "make demo-kind-down")
		if after := u.run(t, inventory); after != before {
			t.Errorf("the demo changed the inventory from\n%s\nto\n%s", before, after)
		}
	}()

	u.runDemo(t, "v4.")
	helm3 := t.TempDir()
	must(t, os.Symlink(filepath.Join(os.Getenv("TOMBOLO_E2E_PREBUILT"), "helm3"), filepath.Join(helm3, "helm")))
	if private != nil {
		private.fillDisk(t)
	}
	u.with("PATH="+helm3+":"+os.Getenv("PATH")).with(proxy...).runDemo(t, "v3.")
	if private != nil && private.dockerd != nil {
		private.stopDocker(t)
		private.startDocker(t)
		u.with("HOME="+t.TempDir()).run(t, callAfterRestart)
	}
}

const (
	proxyPassword = "proxy-password"

	// inventory lists what the demo could leave behind or change, except Go's own files and kind's node image.
	inventory = `engine=$KIND_EXPERIMENTAL_PROVIDER
$engine container ls --all --format '{{.Names}}' | sort
$engine volume ls --format '{{.Name}}' | sort
$engine network ls --format '{{.Name}}' | sort
$engine image ls --format '{{.Repository}}' | sed /kindest/d | sort
ip -brief link | cut -d ' ' -f 1
git status --short --ignored
find "$HOME" "$TMPDIR" -path "$HOME/.config/go" -prune -o -type f -exec cksum {} + | sort`

	// callAfterRestart passes only if the machine runs again, because an exec needs the host. The API's statuses may be stale.
	callAfterRestart = `export KUBECONFIG=$PWD/bin/demo-kind/kubeconfig
call() {
	pod=$(kubectl get pods -l app=web --field-selector spec.nodeName=edge-0,status.phase=Running -o 'jsonpath={.items[0].metadata.name}')
	timeout 20 kubectl exec "$pod" -- wget -qO- http://greeter
}
until call; do
	((SECONDS < 420))
	sleep 5
done`

	diagnostics = `set +e
for container in tombolo-demo-control-plane tombolo-demo-machine; do
	$KIND_EXPERIMENTAL_PROVIDER exec $container journalctl --no-pager --lines 40
done
$KIND_EXPERIMENTAL_PROVIDER exec tombolo-demo-control-plane kubectl get nodes,pods,events -A
true`
)

// A user has a fresh clone, and a home directory with the kubeconfig of another cluster.
type user struct {
	clone string
	env   []string
}

func newUser(t *testing.T, engine string) user {
	t.Helper()
	clone := filepath.Join(t.TempDir(), "a clone") // paths on macOS often have spaces
	output(t, "git", "clone", "--quiet", repo.Path(), clone)
	home := t.TempDir()
	must(t, os.Mkdir(filepath.Join(home, ".kube"), 0o700))
	must(t, os.WriteFile(filepath.Join(home, ".kube", "config"), []byte("apiVersion: v1\nkind: Config\ncurrent-context: other\n"), 0o600))
	env := []string{
		"PATH=" + os.Getenv("PATH"), "HOME=" + home, "TMPDIR=" + t.TempDir(), "KIND_EXPERIMENTAL_PROVIDER=" + engine, "HELM_KUBECONTEXT=other",
	}
	for _, name := range []string{"GOCACHE", "GOMODCACHE", "GOPROXY"} {
		env = append(env, name+"="+strings.TrimSpace(output(t, "go", "env", name)))
	}
	return user{clone: clone, env: env}
}

func (u user) with(variables ...string) user {
	return user{clone: u.clone, env: slices.Concat(u.env, variables)}
}

// runDemo runs the demo and the commands that it suggests.
func (u user) runDemo(t *testing.T, helmVersion string) {
	t.Helper()
	if got := u.run(t, "helm version --short"); !strings.HasPrefix(got, helmVersion) {
		t.Fatalf("Helm has the version %s, want %s", got, helmVersion)
	}
	rest := u.run(t, "make demo-kind")
	if strings.Contains(rest, proxyPassword) {
		t.Error("the demo prints the proxy's password")
	}
	for _, want := range []string{
		"The build took", "$ helm install", "Pending", "edge# ", "hello from node tombolo-demo-control-plane", "hello from node edge-0",
		"NotReady", "hello from node edge-0", "$ kubectl delete pod", "preStop: saved", "SIGTERM: exiting",
		"replaces the deleted pod", "To use it:\n\n",
	} {
		var found bool
		_, rest, found = strings.Cut(rest, want)
		if !found {
			t.Fatalf("the demo does not show %q at its place", want)
		}
	}
	suggested, _, _ := strings.Cut(rest, "\n\n")
	if !strings.Contains(u.with("HOME="+t.TempDir()).run(t, suggested), "edge-0") {
		t.Error("the suggested commands do not show the Node edge-0")
	}
}

// run runs a script in the clone, and logs and returns its output.
func (u user) run(t *testing.T, script string) string {
	t.Helper()
	t.Log("$ " + script)
	begin := time.Now()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Minute)
	defer cancel()
	var out strings.Builder
	cmd := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c", script)
	cmd.Dir = u.clone
	cmd.Env = u.env
	cmd.Stdout = io.MultiWriter(&out, t.Output())
	cmd.Stderr = cmd.Stdout
	cmd.WaitDelay = 10 * time.Second // the children of a killed shell keep its output open
	must(t, cmd.Run())
	t.Logf("The command took %.0f s", time.Since(begin).Seconds())
	return out.String()
}

// output runs a command in the test's own environment, and returns its standard output.
func output(t *testing.T, name string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	must(t, err)
	return string(out)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
