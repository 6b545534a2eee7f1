// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package vm

import (
	"crypto/rand"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/version"
	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/registry"
)

// viaClusterValues lists the registry behind its Service, and that of the sandbox image. The node pod finds the latter in /etc/hosts.
const viaClusterValues = `images:
  viaCluster: [` + k8sRegistry + `, "http://` + registry.ServiceHost + `"]
  existingSecret: logins
extraVolumes: [{name: hosts, configMap: {name: hosts}}]
extraVolumeMounts: [{name: hosts, mountPath: /etc/hosts, subPath: hosts}]
`

// onlyPool rejects all connections of the machine, except those to one address and port.
const onlyPool = `table inet only-pool {
	chain output {
		type filter hook output priority 0
		oif lo accept
		tcp sport 22 accept
		ip daddr %s tcp dport %s accept
		reject
	}
}
`

// requirePullViaCluster runs the join line behind a firewall, and a pod whose image needs a password. The machine has the containerd
// package and no images. The next deploy resets the release's values.
func (s *site) requirePullViaCluster(line string) {
	password := rand.Text()
	private, err := registry.Deploy(s.Context(), s.cluster, s.worker, password)
	must(s.T, err)
	archive, err := s.cluster.ImageArchive(s.Context())
	must(s.T, err)
	must(s.T, private.Push(s.Context(), archive, images.Busybox, "team/app:1"))
	values := filepath.Join(s.workstation.Dir(), "via-cluster.yaml")
	must(s.T, os.WriteFile(values, []byte(viaClusterValues), 0o644))
	s.runOnWorkstation(fmt.Sprintf("kubectl --namespace tombolo create secret docker-registry logins "+
		"--docker-server %s --docker-username %s --docker-password %s",
		registry.ServiceHost, registry.User, password))
	s.runOnWorkstation(fmt.Sprintf("kubectl --namespace tombolo create configmap hosts --from-literal hosts='%s %s'",
		s.upstream, k8sRegistry))
	s.runOnWorkstation(fmt.Sprintf("helm upgrade tombolo oci://%s/team/charts/tombolo --version %s "+
		"--namespace tombolo --wait --reuse-values "+
		"--values %s --set-file images.ca=%s > /dev/null", ownRegistry, version.Number(), values, s.cluster.CAFile()))

	before := s.inventory()
	_, endpoint, _ := strings.Cut(invitation.FindString(line), "@")
	ip, port, err := net.SplitHostPort(endpoint)
	must(s.T, err)
	_, err = s.machine.run(s.Context(), "nft -f -", strings.NewReader(fmt.Sprintf(onlyPool, ip, port)))
	must(s.T, err)
	_, err = s.byLine("root", line)()
	must(s.T, err)
	s.awaitLog(s.run("guest", "echo running; "+untilTerminated, func(p *v1.Pod) {
		p.Spec.NodeSelector = map[string]string{v1.LabelHostname: burstNode}
		p.Spec.Tolerations = []v1.Toleration{{Key: "virtual-kubelet.io/provider", Operator: v1.TolerationOpExists}}
		p.Spec.Containers[0].Image, p.Spec.Containers[0].ImagePullPolicy = registry.ServiceHost+"/team/app:1", v1.PullIfNotPresent
	}), "running")

	const search = `grep --recursive --files-with-matches --devices=skip --fixed-strings --file=- /etc /run /var/lib /var/log 2>/dev/null; true`
	// The search ignores errors, because files vanish. A file in its last directory shows that it has worked.
	const control = "/var/log/search-control"
	must(s.T, s.machine.Put(s.Context(), File{Path: control, Data: password + "\n"}))
	found, err := s.machine.run(s.Context(), search, strings.NewReader(password+"\n"))
	if err != nil || strings.TrimSpace(found) != control {
		s.Errorf("the machine has the registry's password in the files %q (error: %v), want it only in %s", found, err, control)
	}
	s.runOnMachine("rm " + control)
	s.Log(s.runOnMachine(uninstall + " 2>&1"))
	s.runOnMachine("nft delete table inet only-pool")
	s.requireReleased()
	s.requireInventory(before)
}
