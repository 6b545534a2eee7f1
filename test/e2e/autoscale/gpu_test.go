// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/tombolo-dev/tombolo/test/docs"
	"github.com/tombolo-dev/tombolo/test/fleet"
	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testnet"
	"github.com/tombolo-dev/tombolo/test/framework/testpool"
	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/repo"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	gpuPoolName = "gpu"
	// sampleResource is served by the sample device plugin, which mounts each allocated device at a path that begins with sampleDevice.
	sampleResource = "example.com/resource"
	sampleDevice   = "/tmp/Dev-"
)

// withoutNVIDIA replaces the parts of the page that need NVIDIA's hardware or software, and shortens its wait.
var withoutNVIDIA = strings.NewReplacer(
	"nvidia.com/gpu: ", sampleResource+": ",
	"handler: nvidia", "handler: runc",
	"image: ubuntu", "image: "+images.Busybox,
	"[nvidia-smi]", "[sh, -c, 'ls -d "+sampleDevice+"*']",
	"--timeout 15m", "--timeout "+framework.HelmTimeout,
)

// TestGPUJobStartsAPoolFromZero follows docs/gpus.md with the sample device plugin.
func TestGPUJobStartsAPoolFromZero(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	p := installGPUPool(t)
	p.installSamplePlugin()
	p.cloud.AwaitLists(2)
	p.requireCreated(0)

	cmd := p.Env.Cluster.Command(t.Context(), "bash", "-euc", gpuBlock(t, "kind: Job"))
	cmd.Env = append(cmd.Env, "KUBECONFIG="+p.Env.Cluster.Kubeconfig())
	out, err := cmd.CombinedOutput()
	if err != nil || strings.Count(string(out), sampleDevice) != 1 {
		t.Fatalf("the Job's commands returned %v, want a log with one device:\n%s", err, out)
	}
	t.Logf("%s", out)

	poll.Eventually(t, 2*framework.Timeout, "a pool without machines", func() error {
		if names := p.cloud.Names(); len(names) > 0 {
			return fmt.Errorf("there are the machines %q", names)
		}
		return nil
	})
	p.requireCreated(1)
}

// gpuBlock returns the page's code block that has a line.
func gpuBlock(t *testing.T, line string) string {
	t.Helper()
	return withoutNVIDIA.Replace(string(framework.DocBlock(t, repo.Path("docs/gpus.md"), line)))
}

// installGPUPool installs the page's values, with the testbed's cloud in place of EC2.
func installGPUPool(t *testing.T) *scaledPool {
	t.Helper()
	f := testnet.StartCluster(t, testbed.Options{})
	f.ImportImage(t, framework.TomboloImage)
	endpoint := f.Env.NewEndpoint(t, gpuPoolName)
	cloud := testpool.StartCloud(t, endpoint, 2)
	cloud.SetProvisioning(func(ctx context.Context, machine *framework.Node) error {
		return machine.Host.ImportPluginImages(ctx, images.SampleDevicePlugin)
	})
	r := framework.NewHelmRelease(t, f.Node, gpuPoolName, gpuBlock(t, "pools:"))
	r.StartBalancer(endpoint)
	script := filepath.Join(t.TempDir(), "driver.sh")
	framework.Must(t, os.WriteFile(script, []byte(fleet.CloudDriver), 0o600))
	driver := fmt.Sprintf(`{"image": %q, "env": [{"name": "CLOUD", "value": %q}]}`, images.Busybox, cloud.URL)
	p := &scaledPool{Fixture: f, release: r, cloud: cloud, args: r.Args()}
	p.helmAndWait("install",
		"--set", "profile=full,gateway.namespace="+f.Namespace,
		"--set", "pools[0].service.type=ClusterIP,pools[0].endpoint="+endpoint.ListenAddress(),
		"--set", "pools[0].autoscale.idleTime=20s",
		"--set-json", "pools[0].autoscale.driver="+driver,
		"--set-file", "pools[0].autoscale.driver.script="+script)
	return p
}

// installSamplePlugin creates the page's RuntimeClass, and a DaemonSet with the placement that the page gives NVIDIA's plugin.
func (p *scaledPool) installSamplePlugin() {
	p.Helper()
	inputs := docs.Block{Text: gpuBlock(p.T, "helm repo add")}.HereDocuments()
	if len(inputs) != 2 {
		p.Fatalf("the page has the inputs %q, want a RuntimeClass and the values of NVIDIA's chart", inputs)
	}
	_, err := p.TryKubectl(strings.NewReader(inputs[0]), "create", "-f", "-")
	framework.Must(p.T, err)

	p.Cleanup(func() { // containerd creates the source of a device's mount, and the hosts share this machine's /tmp
		_ = os.Remove(sampleDevice + "1")
		_ = os.Remove(sampleDevice + "2")
	})
	const sockets = "/var/lib/kubelet/device-plugins"
	spec := v1.PodSpec{
		NodeSelector: map[string]string{"nvidia.com/gpu.present": "true"},
		Volumes:      []v1.Volume{{Name: "sockets", HostPath: &v1.HostPathVolumeSource{Path: sockets}}},
		Containers: []v1.Container{{
			Name:         "plugin",
			Image:        images.SampleDevicePlugin,
			VolumeMounts: []v1.VolumeMount{{Name: "sockets", MountPath: sockets}},
		}},
	}
	framework.Must(p.T, yaml.UnmarshalStrict([]byte(inputs[1]), &spec))
	labels := map[string]string{"app": "sample-device-plugin"}
	_, err = p.Client().AppsV1().DaemonSets(p.Namespace).Create(p.Context(), &appsv1.DaemonSet{
		Name: "sample-device-plugin",
		Spec: appsv1.DaemonSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: v1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: spec},
		},
	}, metav1.CreateOptions{})
	framework.Must(p.T, err)
}
