// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/docs"
	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/repo"
)

// The documents whose blocks TestFirstHour runs.
const (
	namedNodes  = "docs/named-nodes.md"
	checkGuide  = "docs/check.md"
	cliGuide    = "docs/cli.md"
	chartGuide  = "charts/tombolo/README.md"
	policyGuide = "docs/host-policy.md"
	sshGuide    = "docs/link-ssh.md"
)

// The setups that namedNodes describes. Each has its own subtest and working directories.
const (
	manualGuide  = namedNodes + " outside the cluster"
	helmGuide    = namedNodes + " with Helm"
	reverseGuide = namedNodes + " over a reverse link"
)

// fromFirstHour are files that the first hour left where the node runs.
func (g *guide) fromFirstHour(names ...string) (paths []string) {
	for _, name := range names {
		paths = append(paths, filepath.Join(g.workstation.workDir(manualGuide), name))
	}
	return paths
}

// bootstrapFiles returns the bootstrap kubeconfig and the cluster CA from the manual installation.
func (g *guide) bootstrapFiles() []string {
	return g.fromFirstHour("bootstrap.kubeconfig", "cluster-ca.crt")
}

// setting returns the document's file listing that contains a text.
func (g *guide) setting(document, text string) string {
	g.Helper()
	all, err := docs.All(repo.Path())
	framework.Must(g.T, err)
	for _, b := range all {
		if b.File == document && b.Language == "yaml" && strings.Contains(b.Text, text) {
			return b.Text
		}
	}
	g.Fatalf("%s shows no file with %q", document, text)
	return ""
}

// install writes a file of a machine, outside the working directory.
func (g *guide) install(at *place, path, content string) {
	g.Helper()
	temporary := filepath.Join(g.TempDir(), filepath.Base(path))
	framework.Must(g.T, os.WriteFile(temporary, []byte(content), 0o600))
	_, err := at.host.Exec(g.Context(), "install", "-D", "-m", "600", temporary, path)
	framework.Must(g.T, err)
}

// read returns the content of a file.
func (g *guide) read(path string) string {
	g.Helper()
	data, err := os.ReadFile(path)
	framework.Must(g.T, err)
	return string(data)
}

// check runs a block that ends with tombolo check. The disk and cgroup checks depend on the machine and may fail.
func (g *guide) check(at *place, block string) string {
	g.Helper()
	out, err := at.command(g.Context(), asScript, block).CombinedOutput()
	g.Logf("%s\n%s", prompted(block), out)
	if exit, found := errors.AsType[*exec.ExitError](err); err != nil && (!found || exit.ExitCode() != 3) {
		g.Fatal(err)
	}
	return string(out)
}

// checkedUnderPolicy starts the host of the first hour with a policy, and checks it on both sides.
func checkedUnderPolicy(g *guide) {
	g.carry(g.edge, g.fromFirstHour("tombolo-pki/ca.crt", "tombolo-pki/host-edge-1.crt", "tombolo-pki/host-edge-1.key")...)
	g.carry(g.workstation, g.fromFirstHour("tombolo-pki/ca.crt", "tombolo-pki/node-edge-1.crt", "tombolo-pki/node-edge-1.key")...)
	g.install(g.edge, "/etc/tombolo/policy.yaml", g.setting(policyGuide, "kind: HostPolicy"))
	host := g.start(g.edge, "tombolo-host", g.block(namedNodes, "tombolo host --tls-cert-file"))
	framework.AwaitLog(g.T, host, "Loaded host policy")
	framework.AwaitLog(g.T, host, "Serving nodes")
	for _, out := range []string{
		g.check(g.edge, g.block(checkGuide, "tombolo check unix://")),
		g.check(g.workstation, g.block(checkGuide, "tombolo check tls://")),
	} {
		g.fine(out)
	}
	_, err := g.edge.host.Exec(g.Context(), "rm", "/etc/tombolo/policy.yaml") // the hosts of the later guides would load it
	framework.Must(g.T, err)
}

// fine fails the test unless all machine-independent checks of tombolo check passed.
func (g *guide) fine(out string) {
	g.Helper()
	for _, name := range framework.MachineChecks {
		if !strings.Contains("\n"+out, "\nok       "+name+" ") {
			g.Errorf("%s is not ok in:\n%s", name, out)
		}
	}
}

// behindNAT has the machine connect to the node, with certificates and then by a token.
func behindNAT(g *guide) {
	keys := g.workstation.file("tombolo-pki")
	g.run(g.workstation, g.block(namedNodes, "tombolo pki init"))
	g.carry(g.edge, filepath.Join(keys, "ca.crt"), filepath.Join(keys, "host-edge-1.crt"), filepath.Join(keys, "host-edge-1.key"))
	g.carry(g.workstation, append(g.bootstrapFiles(), filepath.Join(keys, "ca.crt"), filepath.Join(keys, "node-edge-1.crt"), filepath.Join(keys, "node-edge-1.key"))...)
	g.startNode(g.block(namedNodes, "tombolo node --name edge-1 --bootstrap-kubeconfig bootstrap.kubeconfig --host reverse://"))
	host := g.start(g.edge, "tombolo-host", g.block(namedNodes, "tombolo host --connect"))
	framework.Must(g.T, g.node.AwaitNodeReady(g.Context()))
	framework.Must(g.T, g.node.NodeProcess.Kill())
	framework.Must(g.T, host.Kill())

	g.open(reverseGuide + " by a token")
	g.carry(g.workstation, g.bootstrapFiles()...)
	g.startNode(g.block(namedNodes, "tombolo node --name edge-1 --bootstrap-kubeconfig bootstrap.kubeconfig --join-dir"))
	printed := g.retried(g.workstation, g.block(namedNodes, "tombolo token create"))
	join := g.replaced(g.block(namedNodes, "tombolo host join"), "tombolo host join tombolo1.….….…@"+workstationName+":8470", strings.TrimSpace(printed))
	g.start(g.edge, "tombolo-host", join)
	framework.Must(g.T, g.node.AwaitNodeReady(g.Context()))
}

// sshSetup gives the machine a default SSH server installation and the user edge.
const sshSetup = `set -e
mkdir -p /run/sshd /etc/sudoers.d
getent passwd sshd >/dev/null || useradd --system sshd
rm -f /etc/ssh/ssh_host_*
ssh-keygen -q -t ed25519 -N "" -f /etc/ssh/ssh_host_ed25519_key
usermod --password '*' root
useradd --create-home --home-dir /var/lib/edge --password '*' edge
echo "127.0.1.1 $(hostname)" >> /etc/hosts
`

// startSSHD runs an SSH server on the host until the subtest finishes.
func (g *guide) startSSHD() {
	g.Helper()
	server := g.start(g.edge, "sshd", g.cluster.Bin()+"/sshd -D -e -f /dev/null -o PidFile=none -o UsePAM=no")
	framework.AwaitLog(g.T, server, "Server listening")
}

// overSSH runs a node for the machine over SSH, first with flags and then with a config file.
func overSSH(g *guide) {
	_, err := g.edge.host.Exec(g.Context(), "sh", "-c", sshSetup)
	framework.Must(g.T, err)
	g.startSSHD()
	learnt := g.run(g.workstation, g.block(sshGuide, "ssh-keygen -t ed25519"))
	shown := g.run(g.edge, g.block(sshGuide, "ssh-keygen -lf /etc/ssh"))
	if fingerprint := strings.Fields(shown)[1]; !strings.Contains(learnt, " "+fingerprint+" "+edgeAddress) {
		g.Errorf("the host says it has %s, and at the other end %s was learnt", fingerprint, learnt)
	}
	g.carry(g.edge, g.workstation.file("tombolo-ssh.pub"))
	g.run(g.edge, g.block(sshGuide, "mkdir -p -m 700 /root/.ssh"))
	g.run(g.edge, g.block(sshGuide, "echo 'edge ALL"))
	if id := g.run(g.edge, "runuser -u edge -- sudo -n id -un"); id != "root\n" {
		g.Errorf("edge becomes %q", id)
	}
	g.carry(g.workstation, g.bootstrapFiles()...)
	g.startNode(g.block(sshGuide, "tombolo node --name edge-1"))
	framework.Must(g.T, g.node.AwaitNodeReady(g.Context()))
	framework.Must(g.T, g.node.NodeProcess.Kill())
	withSettings(g)
}

// withSettings has the node of overSSH read its settings from a file, and checks them.
func withSettings(g *guide) {
	key, known := g.read(g.workstation.file("tombolo-ssh")), g.read(g.workstation.file("known_hosts"))
	g.open(cliGuide)
	g.run(g.workstation, g.block(cliGuide, "tombolo config default node"))
	g.requireOutputInOrder(g.read(g.workstation.file("node.yaml")), "kind: NodeConfig", "clusterDomain")
	settings := g.setting(cliGuide, "kind: NodeConfig")
	framework.Must(g.T, os.WriteFile(g.workstation.file("node.yaml"), []byte(settings), 0o600))
	bootstrap := g.bootstrapFiles()
	for path, content := range map[string]string{
		"id_ed25519": key, "known_hosts": known, "bootstrap.kubeconfig": g.read(bootstrap[0]), "cluster-ca.crt": g.read(bootstrap[1]), "node.yaml": settings,
	} {
		g.install(g.workstation, filepath.Join("/etc/tombolo", path), content)
	}
	g.startNode(g.block(cliGuide, "tombolo config check node.yaml"))
	framework.Must(g.T, g.node.AwaitNodeReady(g.Context()))
	node, err := g.cluster.Client().CoreV1().Nodes().Get(g.Context(), edgeName, metav1.GetOptions{})
	framework.Must(g.T, err)
	if zone := node.Labels["topology.kubernetes.io/zone"]; zone != "shore" {
		g.Errorf("the node is in zone %q, and the file says shore", zone)
	}
	identity, err := g.cluster.NodeKubeconfig(edgeName)
	framework.Must(g.T, err)
	g.put(identity, g.workstation.file("node.kubeconfig"))
	g.requireOutputInOrder(g.check(g.workstation, g.block(checkGuide, "tombolo check --config")), `"kind": "CheckReport"`, "ssh://root@"+edgeAddress, `"node": "edge-1"`)
}

// withHelm runs the machine's node as a pod, and then a node for a reverse link.
func withHelm(g *guide) {
	g.startWorker()
	g.linkCharts()
	g.linkHelm()

	g.run(g.workstation, g.block(namedNodes, "tombolo pki init"))
	for name, installed := range map[string]string{"ca.crt": "ca.crt", "host-edge-1.crt": "host.crt", "host-edge-1.key": "host.key"} {
		g.install(g.edge, filepath.Join("/etc/tombolo", installed), g.read(g.workstation.file(filepath.Join("tombolo-pki", name))))
	}
	host := g.start(g.edge, "tombolo-host", g.unitCommand())
	g.run(g.workstation, g.block(namedNodes, "kubectl create namespace tombolo"))
	g.values(g.setting(namedNodes, "# nodes.yaml"))
	install := g.replaced(g.block(namedNodes, "helm install tombolo"), docs.PublishedChart(), "charts/tombolo")
	g.requireOutputInOrder(g.run(g.workstation, install), "STATUS: deployed", edgeName, "A pod runs on "+edgeName)
	g.run(g.workstation, g.block(namedNodes, "kubectl drain edge-1"))
	if left := g.run(g.workstation, "kubectl -n tombolo get pods -o name -l "+framework.NodePodSelector+"\nkubectl get node edge-1 -o name --ignore-not-found"); left != "" {
		g.Fatalf("the Node was deleted before its process was gone; there is %s", left)
	}
	framework.Must(g.T, host.Kill())
	g.run(g.workstation, "kubectl delete namespace tombolo")

	// The document assumes a volume provisioner. The testbed has no route from the machine to a Service, so the join is tested above.
	g.values(g.replaced(g.setting(namedNodes, "persistentVolumeClaim"), "persistentVolumeClaim: {claimName: edge-1-join}", "emptyDir: {}"))
	g.requireOutputInOrder(g.run(g.workstation, g.block(chartGuide, "helm install tombolo")), "STATUS: deployed")
	g.requireOutputInOrder(g.retried(g.workstation, g.block(namedNodes, "kubectl -n tombolo exec")), "tombolo host join tombolo1.", "@"+workstationName+":8470")
	g.run(g.workstation, "helm uninstall tombolo --namespace tombolo\nkubectl delete namespace tombolo")
	withHelmOverSSH(g)
}

// withHelmOverSSH installs the chart for an SSH link. It needs the worker of withHelm, and the key and known_hosts of overSSH.
func withHelmOverSSH(g *guide) {
	g.open(sshGuide + " with Helm")
	g.linkCharts()
	g.startSSHD()
	keys := g.workstation.workDir(sshGuide)
	g.carry(g.workstation, filepath.Join(keys, "tombolo-ssh"), filepath.Join(keys, "known_hosts"))
	g.values("")
	install := g.replaced(g.block(sshGuide, "kubectl create namespace"),
		docs.PublishedChart(), "charts/tombolo --values nodes.yaml")
	g.requireOutputInOrder(g.run(g.workstation, install), "STATUS: deployed", "kubectl run hello", "\n"+edgeName+" ", " Ready ")
	g.run(g.workstation, "helm uninstall tombolo --namespace tombolo")
}

// linkCharts makes charts/ available in the working directory, as in a checkout.
func (g *guide) linkCharts() {
	g.Helper()
	framework.Must(g.T, os.Symlink(repo.Path("charts"), g.workstation.file("charts")))
}

// startWorker also makes the workstation a node, whose pods have the testbed's network and the tombolo image.
func (g *guide) startWorker() {
	g.Helper()
	const worker = "desk"
	framework.Must(g.T, g.workstation.host.StartContainerd(g.Context()))
	node := g.node.Env.NewNamedNode(worker)
	node.Host = g.workstation.host
	node.ImportImage(g.T, framework.TomboloImage)
	identity, err := g.cluster.NodeKubeconfig(worker)
	framework.Must(g.T, err)
	node.NodeProcess = g.start(g.workstation, "worker", fmt.Sprintf("tombolo node --name %s --kubeconfig %s --host unix://%s --client-ca-file %s --register-with-taints=",
		worker, identity, g.workstation.host.ContainerdSocket(), g.cluster.CAFile()))
	framework.Must(g.T, node.AwaitNodeReady(g.Context()))
}

// unitCommand is the command of the tombolo host unit, with the binary's path in the testbed.
func (g *guide) unitCommand() string {
	g.Helper()
	_, after, found := strings.Cut(g.read(repo.Path(framework.UnitFile)), "ExecStart=/usr/local/bin/")
	command, _, ends := strings.Cut(after, "\n#")
	if !found || !ends {
		g.Fatal("the unit starts something else")
	}
	return command
}

// linkHelm gives the reader the Helm on the test's PATH. A host's PATH has only the testbed's parts, which need not include Helm.
func (g *guide) linkHelm() {
	g.Helper()
	helm, err := exec.LookPath("helm")
	framework.Must(g.T, err)
	framework.Must(g.T, os.Symlink(helm, filepath.Join(g.workstation.binDir(), "helm")))
}

// values writes nodes.yaml, with workarounds for what the testbed lacks: a registry with the image, and a route to ClusterIPs.
func (g *guide) values(shown string) {
	g.Helper()
	server, err := url.Parse(g.cluster.Server())
	framework.Must(g.T, err)
	framework.Must(g.T, os.WriteFile(g.workstation.file("nodes.yaml"), fmt.Appendf(nil, `%s
image: {repository: tombolo-dev/tombolo, tag: %s, pullPolicy: Never}
nodeSelector: {kubernetes.io/hostname: desk}
extraEnv:
  - {name: KUBERNETES_SERVICE_HOST, value: %q}
  - {name: KUBERNETES_SERVICE_PORT, value: %q}
`, shown, framework.ImageVersion, server.Hostname(), server.Port()), 0o600))
}
