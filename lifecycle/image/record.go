// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"encoding/json"
	"iter"
	"slices"
	"strings"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/image/keyring"
)

// Record key prefixes. A pulled record is keyed by the runtime's reference of an image that was pulled with credentials. An
// intent ("pulling") record is keyed by the name of an image whose authenticated pull has started.
const (
	pulledPrefix  = "pulled "
	pullingPrefix = "pulling "
)

// maxSecrets limits the secrets recorded per repository. A pod whose secret was evicted pulls again.
const maxSecrets = 20

// access defines which pods may use an image through one repository name.
type access struct {
	// Anyone is true if the image was pulled anonymously or with the host's credentials.
	Anyone bool `json:"anyone,omitempty"`
	// Secrets lists the pull secrets that the registry accepted.
	Secrets []keyring.Source `json:"secrets,omitempty"`
}

// pulledRecord is the content of a pulled image's record, keyed by repository.
type pulledRecord map[string]access

// anyRepository is the pulledRecord key that applies to all repositories without an entry of their own.
const anyRepository = "*"

// parseRecord decodes a pulled record. A corrupt record fails closed: every pod must authenticate, whatever the repository.
func parseRecord(content []byte) pulledRecord {
	record := pulledRecord{}
	if json.Unmarshal(content, &record) != nil || record == nil {
		return pulledRecord{anyRepository: {}}
	}
	return record
}

// of returns the access rules for a repository, and whether the image was pulled from that repository.
func (r pulledRecord) of(repository string) (known access, pulled bool) {
	if known, pulled = r[repository]; !pulled {
		known, pulled = r[anyRepository]
	}
	return known, pulled
}

func (r pulledRecord) encode(imageRef string) (host.ImageRecord, error) {
	content, err := json.Marshal(r)
	return host.ImageRecord{Key: pulledPrefix + imageRef, Content: content}, err
}

// add records a pull from repository with the credential used, nil if it was anonymous. It reports whether the record changed.
func (r pulledRecord) add(repository string, used *keyring.Credential) bool {
	a := r[repository]
	switch {
	case a.Anyone:
		return false
	case used == nil:
		a = access{Anyone: true}
	case slices.Contains(a.Secrets, used.Source):
		return false
	default:
		a.Secrets = append(slices.Clone(a.Secrets), used.Source)
		a.Secrets = a.Secrets[max(0, len(a.Secrets)-maxSecrets):]
	}
	r[repository] = a
	return true
}

// recordOf returns the pulled record for an image reference, or nil.
func recordOf(all []host.ImageRecord, imageRef string) pulledRecord {
	for _, r := range all {
		if r.Key == pulledPrefix+imageRef {
			return parseRecord(r.Content)
		}
	}
	return nil
}

// intents returns the image names that have an intent record: an authenticated pull is in flight or was never confirmed.
func intents(all []host.ImageRecord) []string {
	var out []string
	for _, r := range all {
		if name, ok := strings.CutPrefix(r.Key, pullingPrefix); ok {
			out = append(out, normalized(name)) // older versions did not normalize the key
		}
	}
	return out
}

// mayProduce reports whether pulling the name pulled can create name: the same name, or any digest in the same repository.
func mayProduce(pulled, name string) bool {
	return pulled == name || strings.Contains(name, "@") && repositoryOf(pulled) == repositoryOf(name)
}

// stale yields the keys of pulled records whose image is gone, and of expired intent records whose image never arrived. A pull
// creates the requested name before any other. Records are evaluated lazily, because a new pull may start during the iteration.
func stale(all []host.ImageRecord, present map[string]bool, expired func(name string) bool) iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, r := range all {
			ref, pulled := strings.CutPrefix(r.Key, pulledPrefix)
			name, pulling := strings.CutPrefix(r.Key, pullingPrefix)
			name = normalized(name)
			if (pulled && !present[ref] || pulling && !present[name] && expired(name)) && !yield(r.Key) {
				return
			}
		}
	}
}
