// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"fmt"
	"strings"

	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/tombolo-dev/tombolo/internal/feature/protection"
	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// testProtection replaces the slot's outdated pod while the protected pod runs on the host, and then lets that pod finish.
func (j *longJob) testProtection() {
	slot := j.Object + "-0"
	j.Kubectl("delete", "pod", slot)
	first := j.awaitAnnotations("true", "false")
	j.awaitStatus(1, "postponed while the protected pod "+j.host.Namespace+"/"+jobPod)
	framework.ExecCounter(j.host, jobPod, "older-host").RequireComplete()
	j.requireOtherPatchesDenied(slot)

	values := `podAnnotations.karpenter\.sh/do-not-disrupt=true,nodeDefaults.linkTimeout=15s`
	j.Helm("upgrade", append(j.Args(), "--set", onDelete, "--set-string", values)...)
	j.awaitStatus(2)
	eviction := &policyv1.Eviction{Namespace: j.Namespace, Name: slot}
	framework.Must(j.T, j.worker.Client().PolicyV1().Evictions(j.Namespace).Evict(j.Context(), eviction))
	poll.Eventually(j.T, framework.Timeout, "the protected replacement of the evicted pod", func() error {
		if j.awaitAnnotations("true", "false") == first {
			return poll.ErrNotYet
		}
		return nil
	})

	j.StopBalancer()
	j.awaitAnnotations("true", "")
	j.StartBalancer(j.Endpoint)
	j.awaitAnnotations("true", "false")
	j.awaitStatus(1, "postponed")

	j.host.PutMark("finish")
	j.awaitAnnotations("true", "")
	framework.AwaitHostVersion(j.worker, framework.ImageVersion, j.host.NodeName)
}

// awaitAnnotations waits until the slot's pod has these values, and returns its UID.
func (j *longJob) awaitAnnotations(doNotDisrupt, safeToEvict string) (uid types.UID) {
	j.Helper()
	poll.Eventually(j.T, framework.Timeout, fmt.Sprintf("do-not-disrupt=%q and safe-to-evict=%q", doNotDisrupt, safeToEvict), func() error {
		pod, err := j.worker.Client().CoreV1().Pods(j.Namespace).Get(j.Context(), j.Object+"-0", metav1.GetOptions{})
		if err != nil {
			return err
		}
		if pod.Annotations[protection.DoNotDisrupt] != doNotDisrupt || pod.Annotations[protection.SafeToEvict] != safeToEvict {
			return fmt.Errorf("the pod has %v", pod.Annotations)
		}
		uid = pod.UID
		return nil
	})
	return uid
}

func (j *longJob) requireOtherPatchesDenied(slot string) {
	const allowed = `{"metadata": {"annotations": {"` + protection.SafeToEvict + `": null}}}`
	framework.Must(j.T, j.patchAs(slot, slot, allowed))
	for patch, requester := range map[string]string{
		allowed: j.Object + "-1",
		`{"spec": {"containers": [{"name": "node", "image": "other"}]}}`:                   slot,
		`{"metadata": {"labels": {"a": "b"}}}`:                                             slot,
		`{"metadata": {"finalizers": ["example.com/a"]}}`:                                  slot,
		`{"metadata": {"ownerReferences": null}}`:                                          slot,
		`{"metadata": {"annotations": {"a": "b"}}}`:                                        slot,
		`{"metadata": {"annotations": {"kubectl.kubernetes.io/default-container": null}}}`: slot,
	} {
		if err := j.patchAs(requester, slot, patch); !apierrors.IsForbidden(err) || !strings.Contains(err.Error(), "may change only") {
			j.Errorf("the patch %s by %s returned %v, want the policy's denial", patch, requester, err)
		}
	}
}

// patchAs makes a dry run of a patch with the identity of a pod of the pool.
func (j *longJob) patchAs(requester, pod, patch string) error {
	config, err := clientcmd.BuildConfigFromFlags("", j.Env.Cluster.Kubeconfig())
	framework.Must(j.T, err)
	config.Impersonate = rest.ImpersonationConfig{
		UserName: "system:serviceaccount:" + j.Namespace + ":" + j.Object,
		Extra:    map[string][]string{"authentication.kubernetes.io/pod-name": {requester}},
	}
	client, err := kubernetes.NewForConfig(config)
	framework.Must(j.T, err)
	dryRun := metav1.PatchOptions{DryRun: []string{metav1.DryRunAll}}
	_, err = client.CoreV1().Pods(j.Namespace).Patch(j.Context(), pod, types.StrategicMergePatchType, []byte(patch), dryRun)
	return err
}
