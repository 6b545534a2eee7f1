// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/distribution/reference"
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/image/keyring"
	"github.com/tombolo-dev/tombolo/lifecycle/podref"
)

// Limits for one pod. A Docker config takes 20 times its size while it is parsed.
const (
	maxPullSecretsBytes = 512 << 10
	maxCredentials      = 100
)

// Secrets reads image pull secrets.
type Secrets interface {
	// Secret returns the named Secret in the pod's namespace. The result is shared and must not be modified. After the first
	// call it is served from a cache for the pod's lifetime.
	Secret(ctx context.Context, pod *v1.Pod, name string) (*v1.Secret, error)
}

// CredentialProviders describes the host's image credential providers. The host adds their credentials to a pull that has none.
type CredentialProviders interface {
	// MatchImage reports whether the host has a provider for the image. Unavailable means that the host did not respond.
	MatchImage(ctx context.Context, image string) (bool, error)
}

// credentials returns the pod's credentials for the image in the order to try them, resolved once per request. Unreadable
// secrets are skipped and listed in r.unread.
func (m *Manager) credentials(ctx context.Context, r *request) ([]keyring.Credential, error) {
	if r.resolved {
		return r.credentials, nil
	}
	secrets, failed, err := m.pullSecrets(ctx, r.pod)
	if err != nil {
		return nil, err
	}
	m.parsing.Lock()
	defer m.parsing.Unlock()
	ring, unreadable := keyring.New(secrets)
	matching := ring.Lookup(repositoryOf(r.image))
	r.credentials = slices.Clone(matching[:min(len(matching), maxCredentials)])
	r.unread, r.resolved = append(failed, unreadable...), true
	return r.credentials, nil
}

// warnUnreadSecrets records an event for pull secrets that could not be read. It is called only after a failed pull, because
// service accounts often reference a missing secret while their images are public.
func (m *Manager) warnUnreadSecrets(r *request) {
	if len(r.unread) > 0 {
		m.opts.Recorder.Event(podref.Pod(r.pod), v1.EventTypeWarning, eventNoSecret, fmt.Sprintf(
			"Unable to retrieve some image pull secrets (%s); attempting to pull the image may not succeed.", strings.Join(r.unread, ", ")))
	}
}

// pullSecrets reads the pod's imagePullSecrets, which include those that the API server copied from its service account. The
// only error it returns is ctx's.
func (m *Manager) pullSecrets(ctx context.Context, pod *v1.Pod) (secrets []*v1.Secret, failed []string, err error) {
	size := 0
	for _, ref := range pod.Spec.ImagePullSecrets {
		if ref.Name == "" || slices.ContainsFunc(secrets, func(s *v1.Secret) bool { return s.Name == ref.Name }) {
			continue
		}
		secret, err := m.opts.Secrets.Secret(ctx, pod, ref.Name)
		switch {
		case err != nil && ctx.Err() != nil:
			return nil, nil, ctx.Err()
		case err != nil:
			m.opts.Logger.Warn("Failed to get image pull secret", "pod", pod.Namespace+"/"+pod.Name, "uid", pod.UID,
				"secret", ref.Name, "error", err)
			failed = append(failed, ref.Name)
		case size+secret.Size() > maxPullSecretsBytes:
			cause := fmt.Sprintf("the pod's imagePullSecrets exceed %d KiB, so remove some", maxPullSecretsBytes>>10)
			failed = append(failed, ref.Name+": "+cause)
		default:
			size += secret.Size()
			secrets = append(secrets, secret)
		}
	}
	return secrets, failed, nil
}

// repositoryOf returns the fully qualified name, without tag or digest, of an image name that was already validated.
func repositoryOf(image string) string {
	named, err := reference.ParseNormalizedNamed(image)
	if err != nil {
		return image
	}
	return named.Name()
}

// normalized returns an image name as the runtime stores it: with a registry, and without the tag if it also has a digest.
func normalized(image string) string {
	named, err := reference.ParseDockerRef(image)
	if err != nil {
		return image
	}
	return named.String()
}
