// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const burstLabel = "tombolo.dev/burst=true"

// TestBurstPolicyMutatesOnlyPodsThatMayBurst submits pods to the API server as dry runs.
func TestBurstPolicyMutatesOnlyPodsThatMayBurst(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	env := startPolicyCluster(t, "nodeDefaults.taints={a=b:NoSchedule,c:NoExecute,d=e:PreferNoSchedule}")
	labelNamespace(t, env, "labeled")
	env.AwaitAccount(t, "default")

	const (
		both      = `{key: a, operator: Equal, value: b, effect: NoSchedule}, {key: c, operator: Equal, effect: NoExecute}`
		tolerated = `tolerations: [` + both + `], `
		ordinary  = `{weight: 100, preference: {matchExpressions: [` + noHost + `]}}`
		preferred = `preferredDuringSchedulingIgnoredDuringExecution: [` + ordinary + `]`
		zone      = `{weight: 1, preference: {matchExpressions: [{key: zone, operator: Exists}]}}`
		apart     = `podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone}]}`
		noEdge    = `{key: tombolo.dev/edge-node, operator: DoesNotExist}`
		noSite    = noEdge + `, {key: tombolo.dev/offline-node, operator: DoesNotExist}`
		pool      = `{matchExpressions: [{key: tombolo.dev/pool, operator: In, values: [site]}]}`
		otherPool = `{key: tombolo.dev/pool, operator: NotIn, values: [site]}`
		host      = `{matchFields: [{key: metadata.name, operator: In, values: [site-0]}]}`
		otherHost = `matchFields: [{key: metadata.name, operator: NotIn, values: [site-0]}]`
		open      = `{` + tolerated + `affinity: {nodeAffinity: {` + preferred + `}}}`
	)
	within := func(terms string) string {
		return `{` + tolerated + `affinity: {nodeAffinity: {` + requiredTerms(terms) + `, ` + preferred + `}}}`
	}
	mutated := within(`{matchExpressions: [` + noSite + `]}`)
	checkPlacements(t, env, "labeled", map[string]placementCase{
		"plain pod":      {want: mutated},
		"mutated before": {spec: mutated, want: mutated},
		"own settings": {
			spec: `{tolerations: [{key: a, value: other}], ` +
				`affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [` + zone + `]}}}`,
			want: strings.NewReplacer(both, `{key: a, value: other}, `+both, ordinary, zone+`, `+ordinary).Replace(mutated),
		},
		"only pod anti-affinity": {
			spec: `{affinity: {` + apart + `}}`,
			want: strings.Replace(mutated, `affinity: {`, `affinity: {`+apart+`, `, 1),
		},
		"several terms": {
			spec: requiring(`{matchExpressions: [` + otherPool + `]}, {` + otherHost + `}, {}, {matchExpressions: [` + noEdge + `]}`),
			want: within(`{matchExpressions: [` + otherPool + `, ` + noSite + `]}, {` + otherHost + `, matchExpressions: [` + noSite + `]}, {}, ` +
				`{matchExpressions: [` + noSite + `]}`),
		},
		"terms for a pool and a host": {
			spec: requiring(pool + `, ` + host + `, {matchExpressions: [` + hasRack + `]}`),
			want: within(pool + `, ` + host + `, {matchExpressions: [` + hasRack + `, ` + noSite + `]}`),
		},
		"selects a pool":        {spec: `{nodeSelector: {tombolo.dev/pool: site}}`, want: open},
		"selects a host":        {spec: `{nodeSelector: {kubernetes.io/hostname: site-0}}`, want: open},
		"selects offline Nodes": {spec: `{nodeSelector: {tombolo.dev/offline-node: "true"}}`, want: open},
		"selects any host":      {spec: `{nodeSelector: {tombolo.dev/virtual-node: "true"}}`, want: mutated},
		"own tolerations":       {spec: `{tolerations: [` + both + `]}`, want: open},
		"tolerates everything":  {spec: `{tolerations: [{operator: Exists}]}`, want: strings.Replace(open, both, `{operator: Exists}`, 1)},
		"other namespace":       {metadata: `{namespace: default}`},
		"DaemonSet pod":         {metadata: `{ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: d, uid: u}]}`},
		"mirror pod":            {metadata: `{annotations: {kubernetes.io/config.mirror: x}}`, spec: `{nodeName: some}`},
		"node pod":              {metadata: `{labels: {app.kubernetes.io/name: tombolo}}`},
		"autoscaler pod":        {metadata: `{labels: {app.kubernetes.io/name: tombolo-autoscaler}}`},
	})
}

// labelNamespace creates a namespace whose pods may burst.
func labelNamespace(t *testing.T, env *framework.Environment, name string) {
	t.Helper()
	_, err := env.Cluster.Kubectl(t.Context(), "create", "namespace", name)
	framework.Must(t, err)
	_, err = env.Cluster.Kubectl(t.Context(), "label", "namespace", name, burstLabel)
	framework.Must(t, err)
	env.AwaitAccount(t, name)
	awaitBurstPolicy(t, env, name)
}

// awaitBurstPolicy waits until the API server applies the policy in a namespace.
func awaitBurstPolicy(t *testing.T, env *framework.Environment, namespace string) {
	t.Helper()
	poll.Eventually(t, framework.Timeout, "the burst policy is in effect", func() error {
		got, err := admittedPlacement(t.Context(), env, &v1.Pod{Namespace: namespace})
		if err == nil && got.Affinity == nil {
			return poll.ErrNotYet
		}
		return err
	})
}
