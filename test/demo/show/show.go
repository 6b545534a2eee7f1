// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package show

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"
)

const (
	stepTimeout = 3 * time.Minute

	listReplicas = "kubectl get pods -l app=web --sort-by .spec.nodeName -o custom-columns=" +
		"'NAME:.metadata.name,STATUS:.status.phase,RESTARTS:..restartCount,NODE:.spec.nodeName'"
	getReplicasOn = "kubectl get pods -l app=web --field-selector spec.nodeName="
)

// A Machine runs containerd, and becomes the host.
type Machine interface {
	// Join joins the pool that has issued the join line, and prints its commands and their output.
	Join(ctx context.Context, line string) error
	// Disconnect drops the machine's packets to the cluster until Reconnect is called.
	Disconnect(ctx context.Context) error
	Reconnect(ctx context.Context) error
	// Exec runs a command as root on the machine, and returns its output.
	Exec(ctx context.Context, name string, args ...string) (string, error)
}

// A Setup is a machine, and a cluster with one ordinary node that has Tombolo's image.
type Setup struct {
	Shell
	Machine Machine
	// Install is the command that installs the chart and waits for its pods. Endpoint is the address of its pool.
	Install, Endpoint string
	// Worker is the name of the ordinary node, and Node is the name that the pool assigns to the machine.
	Worker, Node string
}

type demo struct {
	Setup
	// remotePod is a replica on the host, once the Deployment has overflowed.
	remotePod string
}

type step struct {
	title string
	run   func(context.Context) error
}

// Run runs the steps of the demo.
func Run(ctx context.Context, setup Setup) error {
	d := &demo{Setup: setup}
	for _, step := range d.steps() {
		Heading(step.title)
		stepCtx, cancel := context.WithTimeoutCause(ctx, stepTimeout, fmt.Errorf("the step has not finished within %s", stepTimeout))
		err := step.run(stepCtx)
		cancel()
		if err != nil {
			return err
		}
	}
	return nil
}

func (d *demo) steps() []step {
	return []step{
		{"Install Tombolo with Helm", d.install},
		{"Create four replicas; the ordinary node has room for two", d.fillWorker},
		{"Join the machine", d.join},
		{"The Pending replicas overflow onto the new node", d.overflow},
		{"Call a Service from the host, which has no CNI plugins, kube-proxy or VPN", d.callFromHost},
		{"Call a Service from the cluster; the replicas on the host respond too", d.callFromCluster},
		{"Cut the link; no container restarts", d.cutLink},
		{"Delete a pod on the host; its preStop hook runs before SIGTERM", d.deletePod},
		{"The Deployment replaces the deleted pod", d.awaitReplicas},
	}
}

func (d *demo) install(ctx context.Context) error {
	return d.Run(ctx, d.Install, "kubectl -n tombolo get pods")
}

func (d *demo) fillWorker(ctx context.Context) error {
	if err := d.createBallast(ctx); err != nil {
		return err
	}
	if err := d.Run(ctx, "kubectl create -f test/demo/greeter.yaml -f test/demo/web.yaml"); err != nil {
		return err
	}
	if _, err := d.Await(ctx, "kubectl get deployment web", "2/4"); err != nil {
		return err
	}
	return d.RunUntil(ctx, listReplicas, "Pending")
}

func (d *demo) join(ctx context.Context) error {
	const createToken = "kubectl tombolo token create" //nolint:gosec // a command, not a credential
	Prompt(createToken)
	line, err := d.Await(ctx, createToken, "@"+d.Endpoint)
	if err != nil {
		return err
	}
	fmt.Print(line)
	if err := d.Machine.Join(ctx, strings.TrimSpace(line)); err != nil {
		return fmt.Errorf("joining the pool: %w", err)
	}
	return d.showNodesWhen(ctx, "Ready")
}

// showNodesWhen lists the Nodes as soon as the host's Node has the status.
func (d *demo) showNodesWhen(ctx context.Context, status string) error {
	if _, err := d.Await(ctx, "kubectl get node "+d.Node, " "+status+" "); err != nil {
		return err
	}
	return d.Run(ctx, "kubectl get nodes")
}

func (d *demo) overflow(ctx context.Context) (err error) {
	if err := d.Run(ctx, "kubectl rollout status deployment/web", listReplicas); err != nil {
		return err
	}
	d.remotePod, err = d.Await(ctx, getReplicasOn+d.Node+" -o 'jsonpath={.items[0].metadata.name}'", "web-")
	return err
}

func (d *demo) callFromHost(ctx context.Context) error {
	return d.RunUntil(ctx, "kubectl exec "+d.remotePod+" -- wget -qO- http://greeter", "hello from node "+d.Worker)
}

func (d *demo) callFromCluster(ctx context.Context) error {
	const call = "kubectl exec greeter -- sh -c 'for i in $(seq 20); do wget -qO- http://web; done | sort | uniq -c'"
	return d.RunUntil(ctx, call, "hello from node "+d.Worker, "hello from node "+d.Node)
}

func (d *demo) cutLink(ctx context.Context) error {
	before, err := d.runningTasks(ctx)
	if err != nil {
		return err
	}
	fmt.Println("\nThe machine's packets to the cluster are now dropped. The node detects this within 15 s.")
	if err := d.Machine.Disconnect(ctx); err != nil {
		return err
	}
	if err := d.showNodesWhen(ctx, "NotReady"); err != nil {
		return err
	}
	fmt.Println("\nThe packets pass again.")
	if err := d.Machine.Reconnect(ctx); err != nil {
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
	return d.Run(ctx, listReplicas)
}

// runningTasks returns the IDs and PIDs of the host's containers from containerd, because the API's statuses may lag after an outage.
func (d *demo) runningTasks(ctx context.Context) (string, error) {
	return d.Machine.Exec(ctx, "sh", "-c", "ctr --namespace k8s.io tasks list | sort | grep RUNNING")
}

// deletePod deletes a pod while it follows the pod's log, which shows the preStop hook.
func (d *demo) deletePod(ctx context.Context) error {
	line := "kubectl logs -f " + d.remotePod
	Prompt(line + " &")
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
	if err := d.Run(ctx, "kubectl delete pod "+d.remotePod); err != nil {
		return "", err
	}
	rest, err := io.ReadAll(log)
	return string(rest), err
}

// awaitReplicas reads the pods, because the Deployment's status may still count the deleted one.
func (d *demo) awaitReplicas(ctx context.Context) error {
	const readiness = `kubectl get pods -l app=web -o 'jsonpath={.items[*].status.conditions[?(@.type=="Ready")].status}'`
	if _, err := d.Await(ctx, readiness, "True True True True"); err != nil {
		return err
	}
	return d.Run(ctx, listReplicas)
}
