// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"bytes"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"sync"

	"github.com/distribution/reference"
	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/feature/imagemirror"
	"github.com/tombolo-dev/tombolo/lifecycle/image/keyring"
)

// sources creates the registry clients. It reads the credentials and the CAs for each pull, because a mounted Secret changes in place.
type sources struct {
	settings Settings
	guard    guard
	clock    clock.Clock

	mu sync.Mutex
	// client trusts the CAs in bundle, beside the system's.
	client *http.Client
	bundle []byte
}

// open returns the source of a repository. It uses a pod's credentials if there are any, and otherwise the cluster's.
func (s *sources) open(named reference.Named, pod *runtimeapi.AuthConfig) *source {
	client, caErr := s.httpClient()
	credentials := []keyring.Credential{{Username: pod.GetUsername(), Password: pod.GetPassword()}}
	var credentialsErr error
	if pod == nil {
		credentials, credentialsErr = s.clusterCredentials(named)
	}
	base := url.URL{Scheme: "https", Host: reference.Domain(named), Path: "/v2/" + reference.Path(named)}
	if base.Host == imagemirror.DockerHub {
		base.Host = imagemirror.DockerHubServer
	}
	if s.guard.registries.AllowsHTTP(base.Host) {
		base.Scheme = "http"
	}
	opened := newSource(named.Name(), base, client, credentials, s.clock)
	opened.problem = errors.Join(caErr, credentialsErr)
	return opened
}

// clusterCredentials returns the credentials for a repository, in the order to try them.
func (s *sources) clusterCredentials(named reference.Named) ([]keyring.Credential, error) {
	path := s.settings.CredentialsFile
	if path == "" {
		return nil, nil
	}
	config, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("--images-credentials-file: %w", err)
	}
	ring, unreadable := keyring.New([]*v1.Secret{{Type: v1.SecretTypeDockerConfigJson, Data: map[string][]byte{v1.DockerConfigJsonKey: config}}})
	if len(unreadable) > 0 {
		return nil, fmt.Errorf("--images-credentials-file %s: must be a Docker config, as kubectl create secret docker-registry writes it", path)
	}
	registry := reference.Domain(named)
	for _, name := range append([]string{registry}, imagemirror.Names(registry)...) {
		if credentials := ring.Lookup(name + "/" + reference.Path(named)); len(credentials) > 0 {
			return credentials, nil
		}
	}
	return nil, nil
}

// httpClient returns a client with the current CAs. After an error, the client trusts only the system's.
func (s *sources) httpClient() (*http.Client, error) {
	bundle, err := ReadCAs(s.settings.CAFile)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.client != nil && bytes.Equal(bundle, s.bundle) {
		return s.client, err
	}
	roots, systemErr := x509.SystemCertPool()
	if systemErr != nil {
		roots = x509.NewCertPool()
	}
	roots.AppendCertsFromPEM(bundle)
	s.client, s.bundle = s.guard.client(roots), bundle
	return s.client, err
}

// ReadCAs returns the PEM bundle in --images-ca-file, or nil if path is empty.
func ReadCAs(path string) ([]byte, error) {
	if path == "" {
		return nil, nil
	}
	bundle, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("--images-ca-file: %w", err)
	}
	if !x509.NewCertPool().AppendCertsFromPEM(bundle) {
		return nil, fmt.Errorf("--images-ca-file %s: must contain PEM certificates", path)
	}
	return bundle, nil
}
