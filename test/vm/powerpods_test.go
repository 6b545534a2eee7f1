// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package vm

import (
	"crypto/md5"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	applyv1 "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/tombolo-dev/tombolo/test/images"
)

// siteConfig is a ConfigMap whose content follows from a revision.
type siteConfig struct {
	name string
	// A pod may have any revision from oldest to newest.
	oldest, newest int
}

func configPadding(revision int) string { return strings.Repeat(fmt.Sprint(revision, "."), 8000) }

func (c siteConfig) allows(revision int) bool { return c.oldest <= revision && revision <= c.newest }

// advance writes the next revision of a ConfigMap.
func (s *powerSite) advance(c *siteConfig) error {
	c.newest++
	data := map[string]string{"REVISION": strconv.Itoa(c.newest), "PADDING": configPadding(c.newest)}
	object := applyv1.ConfigMap(c.name, v1.NamespaceDefault).WithData(data)
	_, err := s.cluster.Client().CoreV1().ConfigMaps(v1.NamespaceDefault).Apply(s.Context(), object, metav1.ApplyOptions{FieldManager: "test"})
	return err
}

// siteImage is an image that shares no layer with another, so that its pull unpacks every file.
type siteImage struct {
	name string
	// data is the content of all files in /data.
	data      string
	requested atomic.Bool
}

func (s *powerSite) publishImage() *siteImage {
	s.names++
	repository := fmt.Sprint("app-", s.names)
	image := &siteImage{name: ownRegistry + "/" + repository + ":1"}
	layers := []images.Layer{{{Path: "/bin/httpd", Source: filepath.Join(s.machine.image.containerRoot(), "bin/busybox")}}, nil}
	for i := range 20 {
		data := strings.Repeat(rand.Text(), 1000)
		layers[i%2] = append(layers[i%2], images.File{Path: fmt.Sprintf("/data/%02d", i), Data: data})
		image.data += data
	}
	registry := asOrigin(ownRegistry, s.registryOf(images.Image{Names: []string{image.name}, Layers: layers}))
	s.registries.HandleFunc(ownRegistry+"/v2/"+repository+"/", func(w http.ResponseWriter, r *http.Request) {
		image.requested.Store(true)
		registry.ServeHTTP(w, r)
	})
	return image
}

// podState is what the API has shown of a pod. An offline host may or may not run a pod that is starting or terminating.
type podState int

const (
	podStarting podState = iota
	podRunning
	podTerminating
	podGone
)

type sitePod struct {
	*v1.Pod
	image *siteImage
	state podState
}

func (p *sitePod) deleted() bool { return p.state == podTerminating || p.state == podGone }

func (s *powerSite) livePods() []*sitePod {
	return slices.DeleteFunc(slices.Clone(s.pods), (*sitePod).deleted)
}

// createPod creates a web server with both ConfigMaps and a token. Its startup probe needs the pod network.
func (s *powerSite) createPod(image *siteImage) *sitePod {
	s.names++
	created := s.start(fmt.Sprint("pod-", s.names), "", func(p *v1.Pod) {
		p.Spec.NodeSelector = map[string]string{v1.LabelHostname: edgeNode}
		p.Spec.Tolerations = []v1.Toleration{{Operator: v1.TolerationOpExists}}
		p.Spec.AutomountServiceAccountToken, p.Spec.DNSPolicy = new(true), v1.DNSClusterFirst
		p.Spec.Volumes = []v1.Volume{{Name: "files",
			ConfigMap: &v1.ConfigMapVolumeSource{Name: s.files.name}}}
		c := &p.Spec.Containers[0]
		c.Image, c.Command = image.name, []string{"/bin/httpd", "-f", "-h", "/files", "-r", p.Name + " $(REVISION)"}
		c.VolumeMounts = []v1.VolumeMount{{Name: "files", MountPath: "/files"}}
		c.EnvFrom = []v1.EnvFromSource{{ConfigMapRef: &v1.ConfigMapEnvSource{Name: s.settings.name}}}
		c.StartupProbe = &v1.Probe{
			HTTPGet:          &v1.HTTPGetAction{Path: "/REVISION", Port: intstr.FromInt32(80)},
			PeriodSeconds:    1,
			TimeoutSeconds:   10,
			FailureThreshold: 600,
		}
	})
	pod := &sitePod{Pod: created, image: image}
	s.pods = append(s.pods, pod)
	return pod
}

func (s *powerSite) deletePod(pod *sitePod) {
	must(s.T, s.cluster.Client().CoreV1().Pods(pod.Namespace).Delete(s.Context(), pod.Name, metav1.DeleteOptions{}))
	pod.state = podTerminating
}

// refresh reads a pod from the API, and returns its state.
func (s *powerSite) refresh(pod *sitePod) podState {
	current, err := s.cluster.Client().CoreV1().Pods(pod.Namespace).Get(s.Context(), pod.Name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) && pod.deleted() {
		pod.state = podGone
		return pod.state
	}
	must(s.T, err)
	pod.Pod = current
	if pod.state == podStarting && ready(current) == nil {
		pod.state = podRunning
	}
	return pod.state
}

// containersScript prints a line for each web server, as its process sees the files. It needs neither Tombolo nor containerd.
const containersScript = `set -e
pgrep --list-full --exact httpd | while read -r pid _ _ _ _ _ pod settings; do
	root=/proc/$pid/root
	grep -q $pod $root/etc/hosts && grep -q nameserver $root/etc/resolv.conf && test -s $root` + tokenFile + ` ||
		{ echo "$pod lacks its hosts file, resolv.conf or token" >&2; exit 1; }
	echo $pod $settings $(< $root/files/REVISION) $(< /proc/$pid/cgroup) $(cat $root/files/PADDING $root/data/* | md5sum)
done`

// siteContainer is a line of containersScript.
type siteContainer struct {
	settings, files int
	cgroup, sum     string
}

// containers returns the running containers by the names of their pods.
func (s *powerSite) containers() (map[string]siteContainer, error) {
	out, err := s.machine.Run(s.Context(), containersScript)
	if err != nil {
		return nil, err
	}
	all := map[string]siteContainer{}
	for line := range strings.Lines(out) {
		var pod string
		var c siteContainer
		if _, err := fmt.Sscan(line, &pod, &c.settings, &c.files, &c.cgroup, &c.sum); err != nil {
			return nil, fmt.Errorf("parsing %q: %w", line, err)
		}
		if other, ok := all[pod]; ok && other.cgroup != c.cgroup {
			s.Fatalf("pod %s runs in two containers, want one:\n%s", pod, out)
		}
		all[pod] = c
	}
	return all, nil
}

// checkPods returns an error unless the right pods run with the right files. With an uplink, the API must also report them.
func (s *powerSite) checkPods() error {
	if !s.offline.Load() {
		if err := s.checkAPI(); err != nil {
			return err
		}
	}
	running, err := s.containers()
	if err != nil {
		return err
	}
	var problems []error
	for _, pod := range s.pods {
		container, runs := running[pod.Name]
		switch {
		case runs && pod.state == podGone:
			s.Fatalf("pod %s runs although its deletion has completed", pod.Name)
		case runs:
			problems = append(problems, s.checkFiles(pod, container))
		case pod.state == podRunning:
			problems = append(problems, fmt.Errorf("pod %s has no running container, want one", pod.Name))
		}
		if !s.offline.Load() && !pod.deleted() {
			problems = append(problems, checkContainerID(pod, container))
		}
	}
	return errors.Join(problems...)
}

func (s *powerSite) checkFiles(pod *sitePod, c siteContainer) error {
	if !s.files.allows(c.files) || !s.settings.allows(c.settings) {
		return fmt.Errorf("pod %s has revision %d of the files, want %+v, and revision %d of the settings, want %+v",
			pod.Name, c.files, s.files, c.settings, s.settings)
	}
	if c.sum != fmt.Sprintf("%x", md5.Sum([]byte(configPadding(c.files)+pod.image.data))) {
		return fmt.Errorf("the files in the volume and the image of pod %s have the checksum %s, want that of their sources", pod.Name, c.sum)
	}
	return nil
}

// checkAPI returns an error unless the deleted pods are gone, and the others are Ready with a container of this boot.
func (s *powerSite) checkAPI() error {
	for _, pod := range s.pods {
		if pod.state == podGone || s.refresh(pod) == podGone {
			continue
		}
		if pod.deleted() {
			return fmt.Errorf("pod %s is still terminating", pod.Name)
		}
		if err := ready(pod.Pod); err != nil {
			return fmt.Errorf("pod %s is not Ready: %w", pod.Name, err)
		}
		running := pod.Status.ContainerStatuses[0].State.Running
		if running == nil || running.StartedAt.Time.Before(s.lastCut) {
			return fmt.Errorf("pod %s has the running state %+v, want a start after the power cut at %v", pod.Name, running, s.lastCut)
		}
	}
	return nil
}

func checkContainerID(pod *sitePod, c siteContainer) error {
	id := strings.TrimPrefix(pod.Status.ContainerStatuses[0].ContainerID, "containerd://")
	if !strings.Contains(c.cgroup, id) {
		return fmt.Errorf("the status of pod %s has the container %s, which does not run", pod.Name, id)
	}
	return nil
}

// tracesScript lists everything on the machine that names a pod, and marks the CNI results and network namespaces.
const tracesScript = `set -e
shopt -s nullglob
find /var/lib/tombolo /var/log /sys/fs/cgroup -maxdepth 4 -ignore_readdir_race -printf '%p %l\n'
cat /proc/mounts
for file in /var/lib/cni/results/*-eth0; do echo "cni-eth0 $file"; done
for file in /var/lib/cni/results/*-lo; do echo "cni-lo $file"; done
for file in /run/netns/cni-*; do echo "netns $file"; done`

// checkLeftovers returns an error if the machine has anything of a deleted pod, or the network state of a former sandbox.
func (s *powerSite) checkLeftovers() error {
	traces, err := s.machine.Run(s.Context(), tracesScript)
	if err != nil {
		return err
	}
	var left, filters []string
	for _, kind := range []string{"cni-eth0", "cni-lo", "netns"} {
		found := linesWith(traces, kind+" /")
		if len(found) > len(s.livePods()) {
			return fmt.Errorf("the machine has the %s entries %q, want at most one for each of its %d pods", kind, found, len(s.livePods()))
		}
	}
	for _, pod := range s.pods {
		if pod.deleted() {
			uid := string(pod.UID)
			left = slices.Concat(left, linesWith(traces, uid), linesWith(traces, strings.ReplaceAll(uid, "-", "_")))
			filters = append(filters, fmt.Sprintf(`'labels."io.kubernetes.pod.uid"==%s'`, uid))
		}
	}
	if len(filters) > 0 {
		left = append(left, strings.Fields(s.runOnMachine(siteCtr+" containers list --quiet "+strings.Join(filters, " ")))...)
	}
	if len(left) > 0 {
		return fmt.Errorf("deleted pods have left %q", left)
	}
	return nil
}

func linesWith(text, part string) []string {
	return slices.DeleteFunc(strings.Split(text, "\n"), func(line string) bool { return !strings.Contains(line, part) })
}
