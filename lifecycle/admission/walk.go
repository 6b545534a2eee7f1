// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package admission

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/pluginapi"
)

// unknownNote is the rejection note for a field that has no rule.
const unknownNote = "unknown to this version of Tombolo; remove it"

// violation is an unsupported field that a pod sets.
type violation struct {
	path  string
	note  string
	value any
}

// violations returns the unsupported fields that a pod sets, in the order of the API types.
func violations(pod *v1.Pod, withPlugins bool) []violation {
	w := walker{rules: ruleIndex, withPlugins: withPlugins}
	w.annotations(pod.Annotations)
	w.fields(reflect.ValueOf(pod.Spec), "spec", "spec")
	if extra := pod.Status.ExtraNodeAllocatableResources; len(extra) > 0 {
		w.report(extraResourcesRule.path, extraResourcesRule.note, reflect.ValueOf(extra))
	}
	return w.found
}

// walker collects violations. In its methods, path is the concrete field path and pattern is the same path in rule notation.
type walker struct {
	rules       map[string]rule
	withPlugins bool
	found       []violation
}

func (w *walker) report(path, note string, v reflect.Value) {
	w.found = append(w.found, violation{path: path, note: note, value: v.Interface()})
}

// field applies the rule for one struct field or map entry.
func (w *walker) field(v reflect.Value, path, pattern string) {
	if isUnset(v) {
		return
	}
	r, known := w.rules[pattern]
	switch {
	case !known:
		w.report(path, unknownNote, v)
	case r.verdict == supported || r.verdict == controlPlane:
	case r.verdict == limited && slices.Contains(r.values, fmt.Sprint(reflect.Indirect(v))):
	case r.verdict == needsPlugins && w.withPlugins:
	case r.verdict == needsPlugins:
		w.report(path, pluginapi.Unsupported, v)
	case r.verdict == nested:
		w.descend(v, path, pattern)
	default:
		w.report(path, r.note, v)
	}
}

func (w *walker) descend(v reflect.Value, path, pattern string) {
	switch v.Kind() {
	case reflect.Pointer:
		w.descend(v.Elem(), path, pattern)
	case reflect.Struct:
		w.fields(v, path, pattern)
	case reflect.Slice:
		for i := range v.Len() {
			w.descend(v.Index(i), fmt.Sprintf("%s[%d]", path, i), pattern+"[]")
		}
	case reflect.Map:
		w.entries(v, path, pattern)
	default:
		// A nested rule on a scalar is a bug that a test catches. Reject the field to fail safe.
		w.report(path, unknownNote, v)
	}
}

func (w *walker) fields(v reflect.Value, path, pattern string) {
	for i := range v.NumField() {
		if isUnset(v.Field(i)) { // most fields are, and need no paths
			continue
		}
		f := v.Type().Field(i)
		if f.Anonymous {
			w.fields(v.Field(i), path, pattern)
			continue
		}
		name := jsonName(f)
		w.field(v.Field(i), path+"."+name, pattern+"."+name)
	}
}

func (w *walker) entries(v reflect.Value, path, pattern string) {
	keys := v.MapKeys()
	slices.SortFunc(keys, func(a, b reflect.Value) int { return strings.Compare(a.String(), b.String()) })
	for _, key := range keys {
		own := fmt.Sprintf("%s[%s]", pattern, key)
		r, known := w.rules[own]
		if known && r.verdict == rejected { // even with the value zero, which for swap is a restriction
			w.report(fmt.Sprintf("%s[%s]", path, key), r.note, v.MapIndex(key))
			continue
		}
		if !known {
			own = pattern + "[*]"
			if _, ok := cri.HugePageSize(v1.ResourceName(key.String())); ok {
				own = pattern + "[hugepages-*]"
			}
		}
		w.field(v.MapIndex(key), fmt.Sprintf("%s[%s]", path, key), own)
	}
}

func (w *walker) annotations(annotations map[string]string) {
	for _, r := range annotationRules {
		if value, set := annotations[r.path]; set && r.verdict != supported && !slices.Contains(r.values, value) {
			w.report(fmt.Sprintf("metadata.annotations[%s]", r.path), r.note, reflect.ValueOf(value))
		}
	}
}

// isUnset reports whether a field is nil, empty or zero.
func isUnset(v reflect.Value) bool {
	if q, ok := reflect.TypeAssert[resource.Quantity](v); ok {
		return q.IsZero()
	}
	switch v.Kind() {
	case reflect.Slice, reflect.Map:
		return v.Len() == 0
	default:
		return v.IsZero()
	}
}

func jsonName(f reflect.StructField) string {
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	return name
}
