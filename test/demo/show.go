// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"regexp"
	"strings"
	"time"

	"github.com/tombolo-dev/tombolo/test/nodes"
)

const (
	stepTimeout = 3 * time.Minute

	listReplicas = "kubectl get pods -l app=web --sort-by .spec.nodeName -o custom-columns=" +
		"'NAME:.metadata.name,STATUS:.status.phase,RESTARTS:..restartCount,NODE:.spec.nodeName'"
	getRemoteReplicas = "kubectl get pods -l app=web --field-selector spec.nodeName=" + nodeName
)

// invitation matches the token and the endpoint in a join line.
var invitation = regexp.MustCompile(`[^\s']+@[^\s']+`)

// show runs the steps of the demo.
func (d *demo) show(ctx context.Context) error {
	steps := []struct {
		title string
		run   func(context.Context) error
	}{
		{"Install Tombolo with Helm", d.install},
		{"Create four replicas; the ordinary node has room for two", d.fillWorker},
		{"Join the machine", d.join},
		{"The Pending replicas overflow onto the new node", d.overflow},
		{"Call a Service from the host, which has no CNI plugins, kube-proxy or VPN", d.callFromHost},
		{"Call a Service from the cluster; the replicas behind NAT respond too", d.callFromCluster},
		{"Cut the link; no container restarts", d.cutLink},
		{"Delete a pod on the host; its preStop hook runs before SIGTERM", d.deletePod},
	}
	for _, step := range steps {
		heading(step.title)
		stepCtx, cancel := context.WithTimeout(ctx, stepTimeout)
		err := step.run(stepCtx)
		cancel()
		if err != nil {
			return err
		}
	}
	return nil
}

func (d *demo) endpoint() string { return netip.AddrPortFrom(d.worker.Address(), linkPort).String() }

func (d *demo) install(ctx context.Context) error {
	return d.run(ctx,
		"helm install tombolo charts/tombolo --namespace tombolo --create-namespace --wait --hide-notes \\\n"+
			"    --values test/demo/values.yaml --set 'pools[0].endpoint="+d.endpoint()+"'",
		"kubectl -n tombolo get pods")
}

func (d *demo) fillWorker(ctx context.Context) error {
	if err := d.run(ctx, "kubectl create -f test/demo/greeter.yaml -f test/demo/web.yaml"); err != nil {
		return err
	}
	if _, err := d.await(ctx, "kubectl get deployment web", "2/4"); err != nil {
		return err
	}
	return d.runUntil(ctx, listReplicas, "Pending")
}

func (d *demo) join(ctx context.Context) error {
	const createToken = "kubectl tombolo token create" //nolint:gosec // a command, not a credential
	prompt(createToken)
	line, err := d.await(ctx, createToken, "@"+d.endpoint())
	if err != nil {
		return err
	}
	fmt.Print(line)
	fmt.Println("\nOn a real machine, this line installs a systemd service. The demo's machine has no systemd, so it runs:")

	fmt.Printf("\nedge# tombolo host join TOKEN@%s\n", d.endpoint())
	launcher := nodes.NewJoiningHost(d.host, d.binary, d.endpoint())
	joined, err := launcher.Join(ctx, invitation.FindString(line))
	if err != nil {
		return fmt.Errorf("joining the pool: %w", err)
	}
	fmt.Print(joined)

	fmt.Printf("\nedge# tombolo host --connect %s &\n", d.endpoint())
	if err := launcher.StartHostProcess(); err != nil {
		return err
	}
	return d.showNodesWhen(ctx, "Ready")
}

// showNodesWhen lists the Nodes as soon as the host's Node has the status.
func (d *demo) showNodesWhen(ctx context.Context, status string) error {
	if _, err := d.await(ctx, "kubectl get node "+nodeName, " "+status+" "); err != nil {
		return err
	}
	return d.run(ctx, "kubectl get nodes")
}

func (d *demo) overflow(ctx context.Context) (err error) {
	if err := d.run(ctx, "kubectl rollout status deployment/web", listReplicas); err != nil {
		return err
	}
	d.remotePod, err = d.await(ctx, getRemoteReplicas+" -o 'jsonpath={.items[0].metadata.name}'", "web-")
	return err
}

func (d *demo) callFromHost(ctx context.Context) error {
	return d.runUntil(ctx, "kubectl exec "+d.remotePod+" -- wget -qO- http://greeter", "hello from node "+nodes.Worker)
}

func (d *demo) callFromCluster(ctx context.Context) error {
	const call = "kubectl exec greeter -- sh -c 'for i in $(seq 20); do wget -qO- http://web; done | sort | uniq -c'"
	return d.runUntil(ctx, call, "hello from node "+nodes.Worker, "hello from node "+nodeName)
}

func (d *demo) cutLink(ctx context.Context) error {
	before, err := d.runningTasks(ctx)
	if err != nil {
		return err
	}
	fmt.Println("\nThe machine's router now drops all packets. The node detects this within 15 s.")
	if err := d.host.Disconnect(ctx); err != nil {
		return err
	}
	if err := d.showNodesWhen(ctx, "NotReady"); err != nil {
		return err
	}
	fmt.Println("\nThe router forwards packets again.")
	if err := d.host.Reconnect(ctx); err != nil {
		return err
	}
	if err := d.showNodesWhen(ctx, "Ready"); err != nil {
		return err
	}
	if err := d.callFromCluster(ctx); err != nil {
		return err
	}
	after, err := d.runningTasks(ctx)
	if err != nil {
		return err
	}
	if after != before {
		return fmt.Errorf("the host's containers changed during the outage, from\n%sto\n%s", before, after)
	}
	return d.run(ctx, listReplicas)
}

// runningTasks returns the IDs and PIDs of the host's containers from containerd, because the API's statuses may lag after an outage.
func (d *demo) runningTasks(ctx context.Context) (string, error) {
	return d.host.Exec(ctx, "sh", "-c", "ctr --namespace k8s.io tasks list | sort | grep RUNNING")
}

// deletePod deletes a pod while it follows the pod's log, which shows the preStop hook.
func (d *demo) deletePod(ctx context.Context) error {
	line := "kubectl logs -f " + d.remotePod
	prompt(line + " &")
	follow := d.command(ctx, "exec "+line)
	follow.Stderr = os.Stderr
	pipe, err := follow.StdoutPipe()
	if err != nil {
		return err
	}
	if err := follow.Start(); err != nil {
		return fmt.Errorf("following the log: %w", err)
	}
	log, err := d.deleteAndRead(ctx, bufio.NewReader(io.TeeReader(pipe, os.Stdout)))
	if err := errors.Join(err, follow.Wait()); err != nil {
		return err
	}
	if !strings.Contains(log, "preStop: saved\nSIGTERM") {
		return errors.New("the pod's log does not show the end of the preStop hook before SIGTERM")
	}
	return nil
}

// deleteAndRead deletes the pod once the first line shows that the log is open, and returns the rest of the log.
func (d *demo) deleteAndRead(ctx context.Context, log *bufio.Reader) (string, error) {
	if _, err := log.ReadString('\n'); err != nil {
		return "", fmt.Errorf("following the log: %w", err)
	}
	if err := d.run(ctx, "kubectl delete pod "+d.remotePod); err != nil {
		return "", err
	}
	rest, err := io.ReadAll(log)
	return string(rest), err
}

// handOver prints how to use the running cluster.
func (d *demo) handOver() {
	fmt.Printf(`
The cluster is still running. Its only image is busybox:1.37, and it has no internet access. To use it, as root:

  export KUBECONFIG=%s PATH="%s:$PATH"
  kubectl tombolo status
  kubectl scale deployment/web --replicas 6
  kubectl get pods -o wide

Component logs: %s
A shell on the host: %s bash
Remove the cluster: make demo-down
`, d.cluster.Kubeconfig(), d.path(), d.cluster.LogDir(), d.host.EnterScript())
}
