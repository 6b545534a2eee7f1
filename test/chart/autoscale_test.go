// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package chart

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
)

const autoscaler = "shore-tombolo-burst-autoscaler"

func TestAutoscalerMayChangeOnlyThePoolsObjects(t *testing.T) {
	var lines []string
	for _, o := range objects(t, release("autoscale")) {
		if strings.Contains(o.GetName(), "autoscaler") {
			lines = append(lines, permissions(t, o)...)
		}
	}
	slices.Sort(lines)
	golden(t, filepath.Join("testdata", "rights-autoscaler.golden"), strings.Join(lines, "\n")+"\n")
	for _, line := range lines {
		has := func(word string) bool { return strings.Contains(line, word) }
		// The names of the pods that a drain evicts are not known in advance.
		unnamed := []string{" list ", " watch ", " events ", " create pods/eviction "}
		if strings.HasSuffix(line, " []") && (has("secrets") || !slices.ContainsFunc(unnamed, has)) {
			t.Errorf("not limited to names: %s", line)
		}
	}
}

func TestConsolidateAfterAddsItsFlagAndPermissions(t *testing.T) {
	needHelm(t)
	for on, values := range map[bool]string{false: "profile=minimal", true: "profile=minimal,pools[0].autoscale.consolidateAfter=5m"} {
		text := template(t, release("autoscale", values))
		for _, word := range []string{"--consolidate-after=5m", "replicasets", "replicationcontrollers", "poddisruptionbudgets"} {
			if strings.Contains(text, word) != on {
				t.Errorf("consolidation is %t, but the presence of %s is not", on, word)
			}
		}
	}
}

func TestBadSpareSlotsAreRejectedWithTheRange(t *testing.T) {
	needHelm(t)
	for _, value := range []string{"0", "-1", "51", "1.5", "two", "99999999999999999999"} {
		_, err := Template(t.Context(), release("autoscale", "pools[0].size=50", "pools[0].autoscale.spareSlots="+value))
		if want := "set a whole number from 1 to the pool's size (50)"; err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the value %s causes %v, want an error with %q", value, err, want)
		}
	}
}

func TestShutdownAfterIsADurationOfAtLeastAnHour(t *testing.T) {
	needHelm(t)
	for value, valid := range map[string]bool{
		"1h": true, "3600s": true, "1h30m": true, "720h": true,
		"59m59s": false, "0s": false, "0": false, "-24h": false, "86400": false, "1d": false, "true": false, "": false, "9999999999h": false,
	} {
		_, err := Template(t.Context(), release("autoscale", "pools[0].autoscale.shutdownAfter="+value))
		const want = "set a duration of at least 1h"
		if valid && err != nil {
			t.Errorf("the value %q causes %v, want no error", value, err)
		} else if !valid && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("the value %q causes %v, want an error with %q", value, err, want)
		}
	}
}

func TestPoolsAdmissionPolicyCoversTheAutoscaler(t *testing.T) {
	r := release("autoscale")
	users := `"system:node:burst-1","system:serviceaccount:` + r.Namespace + ":" + autoscaler + `"]`
	if !slices.ContainsFunc(objects(t, r), func(o *unstructured.Unstructured) bool {
		conditions, _, _ := unstructured.NestedSlice(o.Object, "spec", "matchConditions")
		return o.GetKind() == "ValidatingAdmissionPolicy" && strings.Contains(fmt.Sprint(conditions), users)
	}) {
		t.Errorf("no policy matches the users %s", users)
	}
}

func TestOnlyTheRestrictedAutoscalerPodGetsTheCredentials(t *testing.T) {
	var holders []string
	for _, o := range objects(t, release("autoscale")) {
		if text, _ := o.MarshalJSON(); strings.Contains(string(text), "cloud-credentials") {
			holders = append(holders, o.GetKind()+" "+o.GetName())
			spec, _, _ := unstructured.NestedMap(o.Object, "spec", "template", "spec")
			requireRestricted(t, o.GetName(), spec)
		}
	}
	if d := cmp.Diff([]string{"Deployment " + autoscaler}, holders); d != "" {
		t.Errorf("objects that name the Secret (-want +got):\n%s", d)
	}
}

func TestDriverScriptIsRenderedVerbatim(t *testing.T) {
	want, _ := lookup(readYAML(t, "testdata/autoscale.yaml"), "pools[].autoscale.driver.script")
	if got := lookUp[*v1.ConfigMap](t, decodeStrictly(t, release("autoscale")), "ConfigMap shore-tombolo-burst-driver").Data["driver"]; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSelectorsDistinguishTheAutoscalerFromTheSlots(t *testing.T) {
	decoded := decodeStrictly(t, release("autoscale"))
	slots := lookUp[*appsv1.StatefulSet](t, decoded, "StatefulSet shore-tombolo-burst").Spec.Template
	own := lookUp[*appsv1.Deployment](t, decoded, "Deployment "+autoscaler).Spec.Template
	scraped := lookUp[*v1.Service](t, decoded, "Service shore-tombolo--autoscaler-metrics")
	for _, tc := range []struct {
		what     string
		selector labels.Set
		own      bool
	}{
		{"link Service", lookUp[*v1.Service](t, decoded, "Service shore-tombolo-burst-link").Spec.Selector, false},
		{"nodes' NetworkPolicy", lookUp[*networkingv1.NetworkPolicy](t, decoded, "NetworkPolicy shore-tombolo").Spec.PodSelector.MatchLabels, false},
		{"autoscaler's NetworkPolicy", lookUp[*networkingv1.NetworkPolicy](t, decoded, "NetworkPolicy "+autoscaler).Spec.PodSelector.MatchLabels, true},
		{"autoscalers' metrics Service", scraped.Spec.Selector, true},
	} {
		selector := labels.SelectorFromSet(tc.selector)
		if selector.Matches(labels.Set(own.Labels)) != tc.own || selector.Matches(labels.Set(slots.Labels)) == tc.own {
			t.Errorf("the %s has the selector %v", tc.what, tc.selector)
		}
	}
	if d := cmp.Diff(lookUp[*v1.Service](t, decoded, "Service shore-tombolo-metrics").Labels, scraped.Labels); d != "" {
		t.Errorf("the ServiceMonitor needs the same labels on both Services:\n%s", d)
	}
	if d := cmp.Diff(slots.Spec.Affinity, own.Spec.Affinity); d != "" {
		t.Errorf("the autoscaler does not avoid virtual nodes as the slots do:\n%s", d)
	}
}

func TestInvalidAutoscaleValuesAreRejected(t *testing.T) {
	needHelm(t)
	const field = "pools[0].autoscale."
	for set, want := range map[string]string{
		field + "max=3":                                                     "autoscale.max of burst is 3, but each machine needs a slot; set at most 2",
		field + "min=3":                                                     "autoscale.min of burst is 3; set at most autoscale.max (2)",
		field + "max=0," + field + "min=1":                                  "autoscale.max (0)",
		field + "min=-1":                                                    "/pools/0/autoscale/min",
		field + "consolidateAfter=0s":                                       "omit it to turn consolidation off",
		field + "consolidateAfter=Never":                                    "/pools/0/autoscale/consolidateAfter",
		field + "idleTime=1d":                                               "/pools/0/autoscale/idleTime",
		field + "resources.memory=lots":                                     "/pools/0/autoscale/resources/memory",
		field + "driver.command=/driver":                                    "exactly one of script and command",
		field + "driver.script=aws.sh":                                      "--set-file",
		"pools[0].service.type=NodePort":                                    "set endpoint",
		"pools[1].name=burst-autoscaler,pools[1].size=1":                    "share the ServiceAccount",
		"pools[1].name=b,pools[1].size=1,pools[1].autoscale.driver.image=i": "autoscale.resources of b needs cpu and memory",
		"pools[1].name=b,pools[1].size=1,pools[1].autoscale.max=1":          "driver",
	} {
		if _, err := Template(t.Context(), release("autoscale", set)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", set, err, want)
		}
	}
}
