// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/chart"
	"github.com/tombolo-dev/tombolo/test/docs"
	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testpool"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/registry"
	"github.com/tombolo-dev/tombolo/test/repo"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// The page whose blocks TestReleaseToAFleet runs, and the names that it uses.
const (
	releasesPage  = "docs/releases.md"
	pageRegistry  = "registry.example.com"
	pageVersion   = "shop:1.1"
	pageSite      = "berlin"
	pageHostsFile = "/etc/containerd/certs.d/" + pageRegistry + "/hosts.toml"

	// installersRegistryDir is the config_path of the installer's containerd.
	installersRegistryDir = "/etc/tombolo/containerd/certs.d"
	// offlineKeyFile lets a machine store Secrets.
	offlineKeyFile = "/etc/offline.key"
)

// The sites have names that YAML would not read as text.
const (
	firstSite  = "007"
	secondSite = "no"
)

// The sizes of the application's own layer. shopCommand fails in an image with the smaller one.
const (
	shopSize       = 2 << 20
	brokenShopSize = 1 << 20
)

var shopCommand = fmt.Sprintf(`command: [sh, -ec, 'test $(wc -c </padding) = %d; mkdir /shop; touch /shop/healthz; `+
	`trap "exit 0" TERM; httpd -f -p 8080 -h /shop & wait']`, shopSize)

// installersLayout makes the testbed's containerd, whose config_path is $2, read the symlink $1 that tombolo host install creates.
const installersLayout = `mkdir -p "$(dirname "$1")" /etc/containerd/certs.d
ln -s /etc/containerd/certs.d "$1"
ln -sT "$1" "$2"`

// allowPlainHTTP lets a machine pull directly from the test's registry, and keeps its mirrors.
const allowPlainHTTP = `file=` + pageHostsFile + `
touch $file
printf 'server = "http://` + pageRegistry + `"\n%s\n' "$(cat $file)" >$file`

// shopFleet is a cluster with an edge pool, the registry of the sites' application, and the reader's copy of its chart.
type shopFleet struct {
	*guide
	env *framework.Environment
	// worker is the cluster's ordinary node.
	worker *testbed.Host
	// first and second are set by startShopFleet. first pulls through the cluster, and cannot pull directly, because it expects TLS from the
	// registry. second pulls directly.
	first, second testpool.SSHMachine
	registry      *registry.Slow
	// dir is the reader's working directory.
	dir string
}

// newShopFleet leaves the pool to the caller. The test must run its own blocks, and may run those of releasesPage.
func newShopFleet(t *testing.T) *shopFleet {
	t.Helper()
	own, err := docs.RunBy(repo.Path(), t.Name())
	framework.Must(t, err)
	blocks, err := docs.RunBy(repo.Path(), "TestReleaseToAFleet")
	framework.Must(t, err)
	maps.Copy(blocks, own)
	env := framework.NewEnvironment(t, testbed.Options{})
	f := &shopFleet{guide: &guide{T: t, cluster: env.Cluster, blocks: blocks, left: own}, env: env, dir: t.TempDir()}
	f.registry, err = registry.StartSlow(t.Context(), env.Cluster.Address())
	framework.Must(t, err)
	t.Cleanup(f.registry.Close)

	worker, err := nodes.StartClusterNetwork(t.Context(), env.Cluster)
	framework.Must(t, err)
	f.worker = worker.Host
	framework.Must(t, f.worker.ImportImages(t.Context(), framework.TomboloImage.Path(t)))
	framework.DiagnoseREADMEInstall(t, env)
	f.copyChart()
	return f
}

// startShopFleet returns the README's installation with two machines, which store Secrets.
func startShopFleet(t *testing.T) *shopFleet {
	t.Helper()
	f := newShopFleet(t)
	install := append(framework.READMEInstall(t, f.env), "--set", "pools[0].offline.persistSecrets=true",
		"--set", "images.viaCluster[0]=http://"+f.registry.Address)
	_, err := chart.Helm(t.Context(), install...)
	framework.Must(t, err)

	f.first = f.startMachine("edge-0")
	f.addMachine(f.first, firstSite, "--registry-config-dir", installersRegistryDir)
	f.second = f.startMachine("edge-1")
	f.addMachine(f.second, secondSite)
	f.pullDirectly(f.second)
	return f
}

func (f *shopFleet) startMachine(node string) testpool.SSHMachine {
	f.Helper()
	machine := testpool.StartSSHMachine(f.T, f.env, node)
	configPath := filepath.Join(machine.Host.Dir(), "registries")
	_, err := machine.Host.Exec(f.Context(), "sh", "-ec", installersLayout, "sh", installersRegistryDir, configPath)
	framework.Must(f.T, err)
	return machine
}

func (f *shopFleet) addMachine(machine testpool.SSHMachine, site string, installerFlags ...string) {
	f.Helper()
	f.runOn(machine, "umask 077; head -c 32 /dev/urandom | base64 >"+offlineKeyFile)
	_, err := machine.Add(append([]string{"--labels", "location=" + site, "--", "--offline-key-file", offlineKeyFile}, installerFlags...)...)
	framework.Must(f.T, err)
}

func (f *shopFleet) pullDirectly(machine testpool.SSHMachine) {
	f.Helper()
	f.runOn(machine, "mkdir "+filepath.Dir(pageHostsFile)+"\n"+allowPlainHTTP)
}

// copyChart gives the reader the example, with the test's application and a shorter minReadySeconds.
func (f *shopFleet) copyChart() {
	f.Helper()
	const dir, template = "examples/shop", "examples/shop/templates/daemonset.yaml"
	framework.Must(f.T, os.CopyFS(filepath.Join(f.dir, dir), os.DirFS(repo.Path(dir))))
	manifest := f.replaced(f.read(repo.Path(template)), "minReadySeconds: 60", "minReadySeconds: 1")
	f.write(template, f.replaced(manifest, "- name: shop\n", "- name: shop\n          "+shopCommand+"\n"))
}

// forSite writes the page's values for a site, with pairs of old and new text, and runs the page's block that begins with a text.
func (f *shopFleet) forSite(begin, site string, edits ...string) {
	f.Helper()
	values := f.replaced(f.setting(releasesPage, "# "+pageSite+".yaml"), pageSite, site)
	for pair := range slices.Chunk(edits, 2) {
		values = f.replaced(values, pair[0], pair[1])
	}
	f.write(site+".yaml", values)
	f.shell(f.replaced(f.block(releasesPage, begin), pageSite, site))
}

// publish adds a version of the application to the registry.
func (f *shopFleet) publish(version string, size int) *registry.Image {
	f.Helper()
	image, err := f.registry.Add(f.Context(), "team/shop:"+version, size)
	framework.Must(f.T, err)
	return image
}

// write creates a file in the reader's directory.
func (f *shopFleet) write(name, content string) {
	f.Helper()
	path := filepath.Join(f.dir, name)
	framework.Must(f.T, os.MkdirAll(filepath.Dir(path), 0o755))
	framework.Must(f.T, os.WriteFile(path, []byte(content), 0o644))
}

// withRegistry puts the test's registry, which lacks TLS, in place of the page's.
func (f *shopFleet) withRegistry(text string) string {
	return strings.NewReplacer("https://"+pageRegistry, "http://"+f.registry.Address, pageRegistry, f.registry.Address).Replace(text)
}

// follow runs the page's block that begins with a text, and returns its output.
func (f *shopFleet) follow(begin string) string {
	f.Helper()
	return f.shell(f.block(releasesPage, begin))
}

// shell runs commands, and returns their output.
func (f *shopFleet) shell(block string) string {
	f.Helper()
	return f.finish(f.command(f.Context(), block), f.withRegistry(block))
}

// command runs a block in the reader's directory, as the cluster's administrator and with the kubectl plugin.
func (f *shopFleet) command(ctx context.Context, block string) *exec.Cmd {
	f.Helper()
	cmd := f.cluster.Command(ctx, "timeout", fmt.Sprint(framework.Timeout.Seconds()),
		"bash", "-euo", "pipefail", "-c", `PATH="$PLUGIN_DIR:$PATH"`+"\n"+f.withRegistry(block))
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) } // timeout passes it on to the block's processes
	cmd.Dir = f.dir
	cmd.Env = append(cmd.Env, "HOME="+f.dir, "KUBECONFIG="+f.cluster.Kubeconfig(), "PLUGIN_DIR="+framework.KubectlPluginDir(f.T))
	return cmd
}

// runOn runs commands as root on a machine.
func (f *shopFleet) runOn(machine testpool.SSHMachine, block string) {
	f.Helper()
	block = f.withRegistry(block)
	f.finish(machine.Host.Command(f.Context(), "bash", "-euo", "pipefail", "-c", block), block)
}

// awaitPod waits until the only pod on a machine has an image and passes a check.
func (f *shopFleet) awaitPod(machine testpool.SSHMachine, image *registry.Image, check func(*v1.Pod) error) (pod *v1.Pod) {
	f.Helper()
	poll.Eventually(f.T, framework.Timeout, "the pod on "+machine.NodeName, func() error {
		onMachine := metav1.ListOptions{FieldSelector: "spec.nodeName=" + machine.NodeName}
		pods, err := f.cluster.Client().CoreV1().Pods(metav1.NamespaceDefault).List(f.Context(), onMachine)
		if err != nil {
			return err
		}
		if len(pods.Items) != 1 {
			return fmt.Errorf("there are %d pods", len(pods.Items))
		}
		pod = &pods.Items[0]
		if got := pod.Spec.Containers[0].Image; got != image.Name {
			return fmt.Errorf("its image is %s, want %s", got, image.Name)
		}
		return check(pod)
	})
	return pod
}

// awaitFiles waits until a pod's container reads exactly these settings and secrets, one after the other. It does not need the link.
func (f *shopFleet) awaitFiles(machine testpool.SSHMachine, pod *v1.Pod, want string) {
	f.Helper()
	poll.Eventually(f.T, framework.Timeout, "the files on "+machine.NodeName, func() error {
		id, err := machine.Host.Crictl(f.Context(), "ps", "--quiet", "--label", "io.kubernetes.pod.uid="+string(pod.UID))
		if err != nil {
			return err
		}
		const printFiles = "find /etc/shop -type f | sort -r | xargs cat"
		got, err := machine.Host.Crictl(f.Context(), "exec", "--sync", strings.TrimSpace(id), "sh", "-c", printFiles)
		if err != nil {
			return err
		}
		if strings.TrimSpace(got) != want {
			return fmt.Errorf("they are %q, want %q", got, want)
		}
		return nil
	})
}

// rebootOffline cuts a machine's power, and boots it without its line.
func (f *shopFleet) rebootOffline(machine testpool.SSHMachine) {
	f.Helper()
	framework.Must(f.T, machine.Host.PowerOff(f.Context()))
	framework.Must(f.T, machine.Host.PowerOn(f.Context()))
	framework.Must(f.T, machine.Host.Disconnect(f.Context()))
	framework.Must(f.T, machine.Host.PrepareForInstaller(f.Context()))
	framework.Must(f.T, machine.Host.StartContainerd(f.Context()))
	f.runOn(machine, "systemctl start tombolo-host")
}
