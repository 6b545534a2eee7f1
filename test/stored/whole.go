// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package stored

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/google/go-cmp/cmp"
)

// Equal fails the test unless a value is the wanted one.
func (f *Fixture) Equal(what string, got, want any) {
	f.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		f.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

// Whole fails the test unless the JSON encoding of what a reader has returned has every value of the stored JSON.
func (f *Fixture) Whole(stored []byte, read any) {
	f.Helper()
	rewritten, err := json.Marshal(read)
	f.Must(err)
	for _, loss := range losses("", f.decode(stored), f.decode(rewritten)) {
		f.Errorf("%T: %s", read, loss)
	}
}

func (f *Fixture) decode(text []byte) (value any) {
	f.Helper()
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber() // a float64 would round a duration
	f.Must(decoder.Decode(&value))
	return value
}

// losses describes the values of stored that read lacks or has changed. read may add fields, and omit empty ones.
func losses(path string, stored, read any) (found []string) {
	switch stored := stored.(type) {
	case map[string]any:
		fields, _ := read.(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(stored)) {
			found = append(found, losses(path+"."+key, stored[key], fields[key])...)
		}
		return found
	case []any:
		items, _ := read.([]any)
		if len(items) != len(stored) {
			return []string{fmt.Sprintf("%s has %d items, want %d", path, len(items), len(stored))}
		}
		for i := range stored {
			found = append(found, losses(fmt.Sprintf("%s[%d]", path, i), stored[i], items[i])...)
		}
		return found
	}
	if stored == read || read == nil && isEmpty(stored) {
		return nil
	}
	return []string{fmt.Sprintf("%s is %v, want %v", path, read, stored)}
}

func isEmpty(value any) bool { return value == json.Number("0") || reflect.ValueOf(value).IsZero() }

// WholePluginRecord decodes the data of the snapshot's plugin record of a kind into a pointer, and calls Whole.
func (f *Fixture) WholePluginRecord(kind string, into any) {
	f.Helper()
	var file struct{ Data json.RawMessage }
	f.Must(json.Unmarshal(f.Read("root/plugin-records/"+kind+"/*"), &file))
	f.Must(json.Unmarshal(file.Data, into))
	f.Whole(file.Data, into)
}
