// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/image/keyring"
)

// lateArrivalWindow is how long an image may still arrive after its pull was interrupted: the host detects a dead node within
// 15 s and then continues the pull for host.PullLinger.
const lateArrivalWindow = host.PullLinger + time.Minute

// accessTracker holds the in-memory state that complements the pull records, including what must not be persisted.
type accessTracker struct {
	// recordMu serializes read-modify-write cycles on the records.
	recordMu sync.Mutex

	mu sync.Mutex
	// pulling counts in-flight authenticated pulls by image name. started counts all authenticated pulls so far.
	pulling map[string]int
	started uint64
	// unconfirmed maps image names to the end of their last authenticated pull that was interrupted or could not be recorded.
	// Such an image may be present or still arrive, so its intent record is kept. restored is true once the map includes the
	// intent records of earlier processes.
	unconfirmed map[string]time.Time
	restored    bool
	// hashes holds the hashes of credentials that a registry accepted, by image reference and repository.
	hashes map[string]map[string]bool
}

func newAccessTracker() *accessTracker {
	return &accessTracker{pulling: map[string]int{}, hashes: map[string]map[string]bool{}, unconfirmed: map[string]time.Time{}}
}

// restore marks the intent records of earlier processes as unconfirmed, once. It assumes that those pulls have only just ended.
func (a *accessTracker) restore(all []host.ImageRecord, now time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.restored {
		return
	}
	a.restored = true
	for _, image := range intents(all) {
		a.unconfirmed[image] = now
	}
}

// isUnconfirmed reports whether the image may be present, or still arrive, from a pull with an unknown result.
func (a *accessTracker) isUnconfirmed(image string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	_, unconfirmed := a.unconfirmed[image]
	return unconfirmed
}

func (a *accessTracker) isRestored() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.restored
}

// markUnconfirmed notes that a pull was interrupted or that its result could not be recorded.
func (a *accessTracker) markUnconfirmed(image string, now time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.unconfirmed[image] = now
}

// confirm notes that the image's access rules are known, or that no pull delivered the image.
func (a *accessTracker) confirm(image string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.unconfirmed, image)
}

// expired reports whether no pull of the image is in flight and lateArrivalWindow has passed since the last unconfirmed one.
func (a *accessTracker) expired(image string, now time.Time) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.pulling[image] == 0 && now.Sub(a.unconfirmed[image]) >= lateArrivalWindow
}

// expiredPulls returns the images whose unconfirmed pulls have expired.
func (a *accessTracker) expiredPulls(now time.Time) []string {
	a.mu.Lock()
	images := slices.Collect(maps.Keys(a.unconfirmed))
	a.mu.Unlock()
	return slices.DeleteFunc(images, func(image string) bool { return !a.expired(image, now) })
}

func (a *accessTracker) begin(image string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.pulling[image]++
	a.started++
}

// pulls returns the number of authenticated pulls started so far.
func (a *accessTracker) pulls() uint64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.started
}

// end undoes begin and reports whether the image's intent record can be deleted.
func (a *accessTracker) end(image string) (obsolete bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.pulling[image]--; a.pulling[image] > 0 {
		return false
	}
	delete(a.pulling, image)
	_, unconfirmed := a.unconfirmed[image]
	return !unconfirmed
}

// inFlight returns the names of the images with an authenticated pull in flight.
func (a *accessTracker) inFlight() []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Collect(maps.Keys(a.pulling))
}

func (a *accessTracker) addHash(imageRef, repository string, c keyring.Credential) {
	a.mu.Lock()
	defer a.mu.Unlock()
	key := imageRef + " " + repository
	if a.hashes[key] == nil {
		a.hashes[key] = map[string]bool{}
	}
	if len(a.hashes[key]) >= maxSecrets { // an evicted credential only costs one more pull
		clear(a.hashes[key])
	}
	a.hashes[key][c.Hash()] = true
}

// pruneHashes drops the credential hashes of images that are no longer present.
func (a *accessTracker) pruneHashes(present map[string]bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	maps.DeleteFunc(a.hashes, func(key string, _ map[string]bool) bool {
		imageRef, _, _ := strings.Cut(key, " ")
		return !present[imageRef]
	})
}

func (a *accessTracker) hasHash(imageRef, repository string, c keyring.Credential) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.hashes[imageRef+" "+repository][c.Hash()]
}

// mayUse reports whether the pod may use a present image without contacting the registry. A preloaded image is open to all
// pods. An image pulled with credentials requires the same Secret, or another Secret with identical credentials.
func (m *Manager) mayUse(ctx context.Context, r *request, image *runtimeapi.Image, records []host.ImageRecord) (bool, error) {
	imageRef, repository := image.GetId(), repositoryOf(r.image)
	known, pulled := recordOf(records, imageRef).of(repository)
	if !pulled {
		return m.isPreloaded(r, image, records), nil
	}
	if known.Anyone || len(known.Secrets) == 0 {
		return known.Anyone, nil
	}
	if m.opts.SecretsByName {
		return slices.ContainsFunc(known.Secrets, func(s keyring.Source) bool {
			return s.Namespace == r.pod.Namespace && slices.Contains(r.pod.Spec.ImagePullSecrets, v1.LocalObjectReference{Name: s.Name})
		}), nil
	}
	credentials, err := m.credentials(ctx, r)
	if err != nil {
		return false, err
	}
	for _, c := range credentials {
		if slices.Contains(known.Secrets, c.Source) {
			return true, nil
		}
		if m.access.hasHash(imageRef, repository, c) {
			m.recordPull(ctx, r, imageRef, &c)
			return true, nil
		}
	}
	return false, nil
}

// isPreloaded reports whether an image that has no pull record for the requested repository was preloaded or pulled
// anonymously. If the same content was also pulled with credentials under another name, the image stays accessible by its
// original name, but not by its ID.
func (m *Manager) isPreloaded(r *request, image *runtimeapi.Image, records []host.ImageRecord) bool {
	requested, names := normalized(r.image), slices.Concat(image.GetRepoTags(), image.GetRepoDigests())
	pulling := slices.Concat(intents(records), m.access.inFlight())
	arrives := func(name string) bool {
		return slices.ContainsFunc(pulling, func(p string) bool { return mayProduce(p, name) })
	}
	switch {
	case arrives(requested):
		return false
	case slices.Contains(names, requested):
		return true
	default:
		return recordOf(records, image.GetId()) == nil && !slices.ContainsFunc(names, arrives)
	}
}

// recordIntent writes an intent record before an authenticated pull, so that the image is never mistaken for a preloaded one.
func (m *Manager) recordIntent(ctx context.Context, r *request) error {
	name := normalized(r.image)
	if err := m.restore(ctx); err != nil {
		return fmt.Errorf("listing pull records for image %q: %w", r.named, err)
	}
	m.intentMu.RLock()
	defer m.intentMu.RUnlock()
	m.access.begin(name)
	record := host.ImageRecord{Key: pullingPrefix + name, Content: []byte("{}")}
	err := m.opts.Records.PutImageRecord(ctx, record)
	if errdefs.IsResourceExhausted(err) {
		m.pruneRecords(ctx)
		err = m.opts.Records.PutImageRecord(ctx, record)
	}
	if err != nil {
		m.access.end(name)
		return fmt.Errorf("recording pull intent for image %q: %w", r.named, err)
	}
	return nil
}

// finishIntent deletes the intent record after a pull, unless another pull of the image is in flight or unconfirmed. A pull
// that the registry denied does not resolve an earlier unconfirmed one.
func (m *Manager) finishIntent(ctx context.Context, r *request) {
	if name := normalized(r.image); m.access.end(name) {
		m.removeRecord(ctx, pullingPrefix+name)
	}
}

// removeRecord deletes a record and reports whether it succeeded.
func (m *Manager) removeRecord(ctx context.Context, key string) bool {
	err := m.opts.Records.PutImageRecord(ctx, host.ImageRecord{Key: key})
	if err != nil {
		m.opts.Logger.Warn("Failed to remove image pull record; pods may have to pull the image again", "key", key, "error", err)
	}
	return err == nil
}

// recordPull records a successful pull with the credential used, nil if it was anonymous. It returns false if the write failed.
func (m *Manager) recordPull(ctx context.Context, r *request, imageRef string, used *keyring.Credential) bool {
	repository := repositoryOf(r.image)
	if used != nil {
		m.access.addHash(imageRef, repository, *used)
	}
	m.access.recordMu.Lock()
	defer m.access.recordMu.Unlock()
	err := m.addRecord(ctx, r, imageRef, repository, used)
	if err != nil {
		m.opts.Logger.Warn("Failed to write image pull record; pods will have to pull the image again", "image", r.named, "error", err)
	}
	return err == nil
}

func (m *Manager) addRecord(ctx context.Context, r *request, imageRef, repository string, used *keyring.Credential) error {
	all, err := m.opts.Records.ListImageRecords(ctx)
	if err != nil {
		return err
	}
	pulled, name := recordOf(all, imageRef), normalized(r.image)
	if used == nil { // an anonymous pull proves that the image is public, regardless of earlier pulls
		m.access.confirm(name)
		if slices.Contains(intents(all), name) && !slices.Contains(m.access.inFlight(), name) {
			m.removeRecord(ctx, pullingPrefix+name)
		}
	}
	if pulled == nil {
		hides := func(p string) bool { return p != name && mayProduce(p, name) }
		if used == nil && !slices.ContainsFunc(intents(all), hides) {
			return nil // without a record, the image counts as preloaded
		}
		m.removeStale(ctx, all)
		pulled = pulledRecord{}
	}
	if !pulled.add(repository, used) {
		return nil
	}
	record, err := pulled.encode(imageRef)
	if err != nil {
		return err
	}
	return m.opts.Records.PutImageRecord(ctx, record)
}

// pruneRecords removes stale records when the host's record limit is reached.
func (m *Manager) pruneRecords(ctx context.Context) {
	m.access.recordMu.Lock()
	defer m.access.recordMu.Unlock()
	if all, err := m.opts.Records.ListImageRecords(ctx); err == nil {
		m.removeStale(ctx, all)
	}
}

// removeStale removes, best effort, the records of deleted images and of pulls that delivered nothing. The caller holds recordMu.
func (m *Manager) removeStale(ctx context.Context, all []host.ImageRecord) {
	images, err := m.opts.Images.ListImages(ctx)
	if err != nil {
		return
	}
	m.access.restore(all, m.opts.Clock.Now())
	expired := func(name string) bool { return m.access.expired(name, m.opts.Clock.Now()) }
	present := names(images)
	m.access.pruneHashes(present)
	for key := range stale(all, present, expired) {
		m.removeRecord(ctx, key)
	}
}

// names returns the set of all IDs, tags and digests of images.
func names(images []*runtimeapi.Image) map[string]bool {
	out := map[string]bool{}
	for _, i := range images {
		for _, name := range slices.Concat([]string{i.GetId()}, i.GetRepoTags(), i.GetRepoDigests()) {
			out[name] = true
		}
	}
	return out
}
