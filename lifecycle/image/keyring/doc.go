// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package keyring looks up registry credentials in a pod's image pull secrets. It parses dockerconfigjson and dockercfg
// Secrets, and matches registries to images as the kubelet does. It neither fetches Secrets nor pulls images.
//
// A Credential prints and logs as the name of its Secret, and errors never quote Secret content.
//
// # Kubelet source
//
// This package follows these files in k8s.io/kubernetes:
//
//   - pkg/credentialprovider/keyring.go
//   - pkg/credentialprovider/config.go
//   - pkg/credentialprovider/secrets/secrets.go (MakeDockerKeyring)
//
// # Concurrency
//
// Functions are pure, and values are immutable after construction.
package keyring
