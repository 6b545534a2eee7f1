// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package objectcache

import (
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	goruntime "runtime"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/apimachinery/pkg/types"
	coreinformers "k8s.io/client-go/informers/core/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
)

var (
	podCount = flag.Int("pods", 3*pageSize+1, "number of pods in the API server of TestListOfManyPodsIsStrippedInPages")
	stock    = flag.Bool("stock", false, "measure client-go's informer for comparison, which fails the test")
)

// serverVariable passes the API server's URL to the process that runs the informer, whose heap thus holds nothing of the server.
const serverVariable = "TOMBOLO_TEST_API_SERVER"

// deploymentPod returns a running pod with two containers, of about 7 KiB in protobuf.
func deploymentPod(i int) v1.Pod {
	pod := v1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: fmt.Sprint("team-", i%200), Name: fmt.Sprintf("checkout-7d9c6b5f4d-%05d", i), UID: types.UID(fmt.Sprintf("%036d", i)), ResourceVersion: "1",
			Labels: map[string]string{
				"app.kubernetes.io/name": "checkout", "app.kubernetes.io/instance": "checkout-production", "app.kubernetes.io/version": "1.24.3",
				"app.kubernetes.io/managed-by": "Helm", "pod-template-hash": "7d9c6b5f4d",
			},
			Annotations: map[string]string{"checksum/config": fmt.Sprintf("%064d", i), "prometheus.io/scrape": "true"},
		},
		Spec:   v1.PodSpec{NodeName: fmt.Sprint("worker-", i/50), Volumes: []v1.Volume{{Name: "config"}, {Name: "kube-api-access"}}, Tolerations: make([]v1.Toleration, 2)},
		Status: v1.PodStatus{Phase: v1.PodRunning, PodIPs: []v1.PodIP{{IP: fmt.Sprintf("10.244.%d.%d", i>>8&255, i&255)}}, Conditions: make([]v1.PodCondition, 5)},
	}
	for _, manager := range []string{"kube-controller-manager", "kubelet"} {
		fields := &metav1.FieldsV1{}
		_ = fields.UnmarshalJSON(fmt.Appendf(nil, `{"f:%02000d":{}}`, i))
		pod.ManagedFields = append(pod.ManagedFields, metav1.ManagedFieldsEntry{Manager: manager, FieldsV1: fields})
	}
	for _, name := range []string{"app", "proxy"} {
		amounts := v1.ResourceList{v1.ResourceCPU: resource.MustParse("100m"), v1.ResourceMemory: resource.MustParse("128Mi")}
		c := v1.Container{
			Name: name, Image: "registry.example.com/shop/checkout:1.24.3", Ports: []v1.ContainerPort{{Name: name, ContainerPort: 8080}},
			Resources: v1.ResourceRequirements{Requests: amounts, Limits: amounts}, VolumeMounts: make([]v1.VolumeMount, 2), ReadinessProbe: &v1.Probe{},
		}
		for n := range 10 {
			c.Env = append(c.Env, v1.EnvVar{Name: fmt.Sprint("UPSTREAM_ADDRESS_", n), Value: "https://payments.team.svc.cluster.local:8443"})
		}
		pod.Spec.Containers = append(pod.Spec.Containers, c)
		pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, v1.ContainerStatus{
			Name: name, Image: c.Image, ImageID: fmt.Sprintf("%s@sha256:%064d", c.Image, i), ContainerID: fmt.Sprintf("containerd://%064d", i),
		})
	}
	return pod
}

// podServer serves pods as Kubernetes 1.33 does: it streams no lists, and ignores the limit of a list with the resource version "0".
// The first list that reaches its last page expires.
type podServer struct {
	expired atomic.Bool
	largest atomic.Int64 // number of pods in a response
}

func (s *podServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	first, _ := strconv.Atoi(query.Get("continue"))
	list, end := &v1.PodList{ListMeta: metav1.ListMeta{ResourceVersion: "1"}}, *podCount
	if limit, _ := strconv.Atoi(query.Get("limit")); limit > 0 && query.Get("resourceVersion") != "0" && first+limit < end {
		end, list.Continue = first+limit, strconv.Itoa(first+limit)
	}
	switch {
	case query.Has("sendInitialEvents"):
		w.WriteHeader(http.StatusUnprocessableEntity)
	case query.Has("watch"):
		<-r.Context().Done()
	case first > 0 && list.Continue == "" && !s.expired.Swap(true):
		w.WriteHeader(http.StatusGone)
	default:
		for i := first; i < end; i++ {
			list.Items = append(list.Items, deploymentPod(i))
		}
		s.largest.Store(max(s.largest.Load(), int64(len(list.Items)))) // the client sends one list request at a time
		list.APIVersion, list.Kind = "v1", "PodList"
		w.Header().Set("Content-Type", runtime.ContentTypeProtobuf)
		_ = protobuf.NewSerializer(scheme.Scheme, scheme.Scheme).Encode(list, w)
	}
}

func TestListOfManyPodsIsStrippedInPages(t *testing.T) {
	if url := os.Getenv(serverVariable); url != "" {
		cachePods(t, url)
		return
	}
	pods := &podServer{}
	server := httptest.NewServer(pods)
	defer server.Close()
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$", fmt.Sprint("-pods=", *podCount), fmt.Sprint("-stock=", *stock))
	cmd.Env = append(os.Environ(), serverVariable+"="+server.URL)
	out, err := cmd.CombinedOutput()
	if t.Logf("a pod has %d bytes\n%s", new(deploymentPod(0)).Size(), out); err != nil {
		t.Error(err)
	}
	if got := pods.largest.Load(); got != pageSize {
		t.Errorf("the largest response had %d pods, want %d", got, pageSize)
	}
}

// cachePods fills a cache, and checks its contents and its size.
func cachePods(t *testing.T, url string) {
	client := kubernetes.NewForConfigOrDie(&rest.Config{Host: url, QPS: -1, ContentConfig: rest.ContentConfig{ContentType: runtime.ContentTypeProtobuf}})
	heap := func() (live, peak int) {
		var stats goruntime.MemStats
		goruntime.GC()
		goruntime.ReadMemStats(&stats)
		return int(stats.HeapAlloc), int(stats.HeapSys) // HeapSys is the largest size that the heap has had
	}
	informer := NewInformer(client, client.CoreV1().Pods(""), &v1.Pod{})
	if *stock {
		informer = coreinformers.NewPodInformer(client, "", 0, nil)
	}
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	Group{informer}.Start(t.Context(), &running, func() {})
	if err := (Group{informer}).AwaitSync(t.Context()); err != nil {
		t.Fatal(err)
	}
	live, peak := heap()
	t.Logf("%d pods: peak heap %d MiB, live heap %d MiB", *podCount, peak>>20, live>>20)
	pods := List[*v1.Pod](informer)
	if len(pods) != *podCount {
		t.Fatalf("the cache has %d pods, want %d", len(pods), *podCount)
	}
	if p := pods[0]; len(p.Labels) != 5 || len(p.Status.PodIPs) != 1 || len(p.Spec.Containers) != 2 || p.Spec.Containers[1].Ports[0].Name != "proxy" ||
		p.Spec.Containers[0].Env != nil || p.ManagedFields != nil {
		t.Errorf("the cached pod has too few or too many fields: %+v", p)
	}
	// After an expired watch, a second list is in memory next to the cache, before the informer's transform sees it.
	list, err := listStripped(t.Context(), client.CoreV1().Pods(""))
	both, peak := heap()
	t.Logf("with a second list: peak heap %d MiB, live heap %d MiB", peak>>20, both>>20)
	if perPod := (both - live) / len(pods); err != nil || perPod > 5<<10 {
		t.Errorf("a list holds %d bytes per pod, want at most 5 KiB; error: %v", perPod, err)
	}
	goruntime.KeepAlive(list)
}
